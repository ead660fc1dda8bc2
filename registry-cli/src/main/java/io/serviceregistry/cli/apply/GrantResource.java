package io.serviceregistry.cli.apply;

import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.Rule;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A grant. Its ownership mark ends its note. The mark of a token also has the start of the token's hash, which the cluster does not reveal.
 *
 * @param tokenHash the hash with which a missing token is created, or empty
 * @param fromBackup true if the hash is from a backup. Only a write can compare it with that of an existing token
 */
public record GrantResource(Grant grant, String tokenHash, boolean fromBackup) implements ManagedResource {

    static final Rule ADMIN = Rules.parse("admin");

    private static final Pattern MARK = Pattern.compile(" ?\\[apply-set ([\\w.-]+):([0-9a-f]{8})([0-9a-f]*)]\\z");
    private static final int HASH_DIGITS = 8;

    public GrantResource(Grant grant, String tokenHash) {
        this(grant, tokenHash, false);
    }

    public GrantResource markedBy(ApplySet set) {
        String mark = "[apply-set " + set.name() + ':' + checksum() + hashPrefix() + ']';
        return new GrantResource(
                grant.toBuilder()
                        .setNote(ownNote().isEmpty() ? mark : ownNote() + ' ' + mark)
                        .clearExpiresAtMillis()
                        .build(),
                tokenHash);
    }

    /** Returns the note without the ownership mark. */
    public String ownNote() {
        return MARK.matcher(grant.getNote()).replaceFirst("");
    }

    @Override
    public ResourceId id() {
        return new ResourceId(ResourceKind.GRANT, "", grant.getWho());
    }

    @Override
    public Map<String, Object> fields() {
        String rules = grant.getRulesList().stream()
                .map(Rules::format)
                .distinct()
                .sorted()
                .collect(Collectors.joining(" "));
        return Map.of("allow", rules.isEmpty() ? "none" : rules, "note", ownNote());
    }

    @Override
    public Rule requiredPermissions() {
        return ADMIN;
    }

    @Override
    public boolean isOwned() {
        return findMark().isPresent();
    }

    @Override
    public String ownerMark() {
        return findMark().map(mark -> mark.group(1)).orElse("");
    }

    @Override
    public boolean isOwnedBy(ApplySet set) {
        return findMark().filter(mark -> mark.group(1).equals(set.name())).isPresent();
    }

    @Override
    public Optional<String> findExclusion() {
        return grant.getExpiresAtMillis() == 0 ? Optional.empty() : Optional.of("it has an expiry time");
    }

    @Override
    public Optional<String> findObstacle(@Nullable ManagedResource current) {
        if (current == null && tokenHash.isEmpty() && grant.getWho().startsWith("token:")) {
            return Optional.of("the token does not exist: add the token-hash that 'token new --for-apply' prints,"
                    + " or restore it with 'backup import FILE --grants " + grant.getWho() + "'");
        }
        if (current instanceof GrantResource stored
                && !fromBackup
                && !tokenHash.isEmpty()
                && stored.findMark()
                        .filter(mark -> mark.group(3).equals(hashPrefix()))
                        .isEmpty()) {
            return Optional.of("the token exists with another or an unknown secret: revoke it, or remove token-hash");
        }
        return Optional.empty();
    }

    /** Returns true for a token whose entry had no hash, so that the entry cannot create it again. */
    boolean isTokenAppliedWithoutHash() {
        return grant.getWho().startsWith("token:")
                && findMark().filter(mark -> mark.group(3).isEmpty()).isPresent();
    }

    private Optional<Matcher> findMark() {
        return Optional.of(MARK.matcher(grant.getNote()))
                .filter(mark -> mark.find() && mark.group(2).equals(checksum()));
    }

    private String checksum() {
        return "%08x".formatted(ApplySet.checksum(id()));
    }

    private String hashPrefix() {
        return tokenHash.isEmpty() ? "" : tokenHash.substring(0, HASH_DIGITS);
    }
}
