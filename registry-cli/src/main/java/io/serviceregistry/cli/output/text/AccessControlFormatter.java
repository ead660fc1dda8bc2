package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.cluster.MemberStatusReport;
import io.serviceregistry.cli.cluster.MissingPermissionsReport;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.HumanDuration;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.output.TextTable;
import io.serviceregistry.cli.text.EnumNames;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.MissingRight;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.TokenSecret;
import io.serviceregistry.proto.v1.WhoAmIResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Formats grants, identities and access checks as human-readable text. */
public final class AccessControlFormatter {
    /** Maximum number of a caller's names in a table. A JWT may have hundreds of groups. */
    private static final int MAX_NAMES = 8;

    private AccessControlFormatter() {}

    /** Returns a line with the cluster's access mode, listed per node if the nodes differ, or empty if no node responded. */
    public static Optional<String> findModes(ClusterStatusReport report) {
        Map<String, List<String>> nodes = new TreeMap<>();
        for (MemberStatusReport member : report.members()) {
            if (member.status() != null) {
                nodes.computeIfAbsent(EnumNames.lowerCase(member.status().getAccessMode()), unused -> new ArrayList<>())
                        .add(member.id());
            }
        }
        return nodes.entrySet().stream()
                .map(mode -> mode.getKey() + (nodes.size() == 1 ? "" : " at " + String.join(", ", mode.getValue())))
                .reduce((one, other) -> one + "; " + other)
                .map(modes -> "Access: " + modes + '.');
    }

    /** Returns the message that confirms a grant. */
    public static String granted(SetGrantRequest grant) {
        Duration lifetime = Duration.ofMillis(grant.getExpiresAfterMillis());
        return "Granted to " + grant.getWho()
                + (lifetime.isZero() ? "" : " for " + HumanDuration.format(lifetime)) + ": "
                + rules(grant.getRulesList());
    }

    public static TextTable grants(List<Grant> grants, long registryTimeMillis) {
        TextTable table = new TextTable("WHO", "RULES", "ENDS", "NOTE");
        for (Grant grant : grants) {
            table.row(
                    grant.getWho(),
                    rules(grant.getRulesList()),
                    StatusOverrideFormatter.expiresIn(grant.getExpiresAtMillis(), registryTimeMillis),
                    InstanceFormatter.orDash(grant.getNote()));
        }
        return table;
    }

    /** Returns the output of {@code token list}, which has a row for each secret. */
    public static TextTable tokens(List<Grant> tokens, long registryTimeMillis, Instant now) {
        TextTable table = new TextTable("WHO", "RULES", "ENDS", "SECRET", "LAST USED", "NOTE");
        for (Grant token : tokens) {
            // A node of an earlier release lists no secrets.
            for (TokenSecret secret :
                    token.getSecretsCount() == 0 ? List.of(TokenSecret.getDefaultInstance()) : token.getSecretsList()) {
                long endMillis = LongStream.of(token.getExpiresAtMillis(), secret.getExpiresAtMillis())
                        .filter(millis -> millis != 0)
                        .min()
                        .orElse(0);
                table.row(
                        token.getWho(),
                        rules(token.getRulesList()),
                        StatusOverrideFormatter.expiresIn(endMillis, registryTimeMillis),
                        secret.getExpiresAtMillis() == 0 ? "current" : "previous",
                        lastUse(secret, now),
                        InstanceFormatter.orDash(token.getNote()));
            }
        }
        return table;
    }

    /** Does not claim that a secret was never used, because a node may have crashed before it could record a use. */
    private static String lastUse(TokenSecret secret, Instant now) {
        if (secret.getLastUsedAtUnixMillis() == 0) {
            return secret.getCreatedAtUnixMillis() == 0 ? "unknown" : "none recorded";
        }
        return HumanDuration.format(
                        Duration.ofMillis(Math.max(0, now.toEpochMilli() - secret.getLastUsedAtUnixMillis())))
                + " ago";
    }

    /** Returns the output of {@code whoami}. */
    public static TextTable identity(WhoAmIResponse identity) {
        List<String> names = identity.getNamesList();
        String who =
                names.isEmpty() ? "anonymous" : names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
        if (names.size() > MAX_NAMES) {
            who += " and " + (names.size() - MAX_NAMES) + " more (see -o json)";
        }
        String rules = rules(identity.getRulesList());
        String mode = EnumNames.lowerCase(identity.getMode());
        return identity.getUser().isEmpty()
                ? new TextTable("WHO", "RULES", "ACCESS").row(who, rules, mode)
                : new TextTable("USER", "WHO", "RULES", "ACCESS").row(identity.getUser(), who, rules, mode);
    }

    /** Returns the output of {@code access check}. */
    public static List<String> check(MissingPermissionsReport report, ColorMode style) {
        List<MissingRight> missing = report.missing();
        TextTable table = new TextTable("CALLER", "ADDRESS", "CALL", "MISSING", "CALLS", "LAST", "WHEN CLOSED");
        for (MissingRight each : missing) {
            table.row(
                    each.getCaller(),
                    each.getAddress(),
                    each.getCall(),
                    each.getMissing(),
                    each.getCalls(),
                    HumanDuration.format(Duration.ofMillis(each.getAgeMillis())) + " ago",
                    each.getAllowedAsAnonymous() ? "allowed as anonymous" : "refused");
        }
        List<String> lines = new ArrayList<>(missing.isEmpty() ? List.of() : table.lines(style));
        report.failedNodes()
                .forEach((node, error) -> lines.add(node + " did not respond: " + TerminalEscaper.escape(error)));
        report.incomplete()
                .forEach(node -> lines.add(node + " saw more callers with missing permissions than it can record."));
        if (report.older() > 0) {
            lines.add("Not counted: " + report.older() + " older; --within 1d shows them.");
        }
        if (report.isSafeToEnforce()) {
            lines.add(style.paint(TerminalColorRole.GOOD, "No caller would be rejected")
                    + ", based on the calls of the last " + HumanDuration.format(report.within()) + '.');
        } else {
            lines.add(style.paint(
                    TerminalColorRole.BAD,
                    report.wouldRejectCallers()
                            ? "Some callers would be rejected."
                            : "The list of callers may be incomplete."));
        }
        return lines;
    }

    private static String rules(List<Rule> rules) {
        return rules.isEmpty() ? "none" : rules.stream().map(Rules::format).collect(Collectors.joining(" "));
    }
}
