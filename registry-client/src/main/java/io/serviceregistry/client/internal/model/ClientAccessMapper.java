package io.serviceregistry.client.internal.model;

import io.serviceregistry.client.AccessMode;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantPage;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.HistoryEntry;
import io.serviceregistry.client.HistoryPage;
import io.serviceregistry.client.HistoryQuery;
import io.serviceregistry.client.Identity;
import io.serviceregistry.client.MissingRight;
import io.serviceregistry.client.MissingRights;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.SignOnSettings;
import io.serviceregistry.proto.v1.DescribeSignOnResponse;
import io.serviceregistry.proto.v1.ListGrantsRequest;
import io.serviceregistry.proto.v1.ListGrantsResponse;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListHistoryResponse;
import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.SetAccessModeRequest;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SignOnProvider;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;

/** Converts access control and change history messages between protobuf and the public client types. */
public final class ClientAccessMapper {
    private ClientAccessMapper() {}

    public static SetGrantRequest.Builder setGrant(GrantRequest grant) {
        SetGrantRequest.Builder request =
                SetGrantRequest.newBuilder().setWho(grant.who()).setTokenHash(grant.tokenHash());
        for (Rule rule : grant.rules()) {
            request.addRulesBuilder()
                    .addAllVerbs(
                            rule.verbs().stream().map(EnumMappings.VERB::toWire).toList())
                    .setNamespace(rule.namespace())
                    .setService(rule.service());
        }
        if (grant.note() != null) {
            request.setNote(grant.note());
        }
        if (grant.expiresAfter() != null) {
            request.setExpiresAfterMillis(grant.expiresAfter().toMillis());
        }
        return request;
    }

    public static SetAccessModeRequest.Builder setAccessMode(AccessMode mode) {
        return SetAccessModeRequest.newBuilder().setMode(EnumMappings.ACCESS_MODE.toWire(mode));
    }

    public static ListGrantsRequest listGrants(String pageToken, ReadOptions read) {
        return ListGrantsRequest.newBuilder()
                .setPageToken(pageToken)
                .setRead(ClientRequestMapper.read(read))
                .build();
    }

    public static ListHistoryRequest listHistory(HistoryQuery query) {
        return ListHistoryRequest.newBuilder()
                .setNamespace(query.namespace())
                .setService(query.service())
                .setInstanceId(query.instanceId())
                .setPageSize(query.pageSize())
                .setPageToken(query.pageToken())
                .setRead(ClientRequestMapper.read(query.read()))
                .build();
    }

    public static Identity identity(WhoAmIResponse response) {
        return new Identity(
                        ClientResponseMapper.header(response.getHeader()),
                        response.getNamesList(),
                        rules(response.getRulesList()),
                        mode(response.getMode()))
                .withUser(response.getUser());
    }

    public static SignOnSettings signOn(DescribeSignOnResponse response) {
        SignOnProvider provider = response.getProvider();
        return new SignOnSettings(
                ClientResponseMapper.header(response.getHeader()),
                response.getHeader().getFoundingId(),
                response.hasProvider()
                        ? new SignOnSettings.Provider(
                                provider.getIssuer(),
                                provider.getAudience(),
                                provider.getClientId(),
                                provider.getScopesList(),
                                provider.getParametersList())
                        : null);
    }

    public static GrantPage grants(ListGrantsResponse response) {
        List<Grant> grants = response.getGrantsList().stream()
                .map(each ->
                        new Grant(each.getWho(), rules(each.getRulesList()), each.getNote(), each.getExpiresAtMillis()))
                .toList();
        return new GrantPage(ClientResponseMapper.header(response.getHeader()), grants, response.getNextPageToken());
    }

    public static MissingRights missingRights(ListMissingRightsResponse response) {
        List<MissingRight> missing = response.getMissingList().stream()
                .map(each -> new MissingRight(
                        each.getCaller(),
                        each.getAddress(),
                        each.getCall(),
                        each.getMissing(),
                        each.getAllowedAsAnonymous(),
                        each.getCalls(),
                        Duration.ofMillis(each.getAgeMillis())))
                .toList();
        return new MissingRights(ClientResponseMapper.header(response.getHeader()), missing, response.getIncomplete());
    }

    public static HistoryPage history(ListHistoryResponse response) {
        List<HistoryEntry> entries = response.getEntriesList().stream()
                .map(ClientAccessMapper::historyEntry)
                .toList();
        return new HistoryPage(ClientResponseMapper.header(response.getHeader()), entries, response.getNextPageToken());
    }

    static HistoryEntry historyEntry(io.serviceregistry.proto.v1.HistoryEntry entry) {
        return new HistoryEntry(
                        entry.getRevision(),
                        entry.getWallMillis() == 0 ? null : Instant.ofEpochMilli(entry.getWallMillis()),
                        entry.getInstanceId(),
                        EnumMappings.CHANGE_REASON.toPublic(entry.getReason()),
                        entry.getCaller(),
                        entry.getAddress(),
                        entry.getDetail())
                .withUser(entry.getUser());
    }

    /** Converts the access mode. An older node without access control reports none, which maps to OPEN (not enforced). */
    static AccessMode mode(io.serviceregistry.proto.v1.AccessMode mode) {
        return mode == io.serviceregistry.proto.v1.AccessMode.ACCESS_MODE_UNSPECIFIED
                ? AccessMode.OPEN
                : EnumMappings.ACCESS_MODE.toPublic(mode);
    }

    private static List<Rule> rules(List<io.serviceregistry.proto.v1.Rule> rules) {
        return rules.stream()
                .map(rule -> new Rule(
                        rule.getVerbsList().stream()
                                .map(EnumMappings.VERB::toPublic)
                                .collect(Collectors.toSet()),
                        rule.getNamespace(),
                        rule.getService()))
                .toList();
    }
}
