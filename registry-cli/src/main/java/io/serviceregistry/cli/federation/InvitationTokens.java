package io.serviceregistry.cli.federation;

import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.Token;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The tokens that were issued to one importing cluster. They are named {@code federation-NAME.1}, {@code federation-NAME.2} and so on,
 * because the old token must stay valid until the importing cluster has the new one.
 */
public final class InvitationTokens {
    /** Leaves room for the prefix and the number in a token name, which has at most 64 characters. */
    private static final Pattern IMPORTER = Pattern.compile("[A-Za-z0-9._-]{1,40}");

    private final String prefix;
    private final List<Grant> existing;

    /** Selects the tokens of the importing cluster from all grants. */
    public InvitationTokens(String importer, List<Grant> grants) {
        this.prefix = "federation-" + checkName(importer) + '.';
        Pattern own = Pattern.compile(Pattern.quote("token:" + prefix) + "[0-9]{1,9}");
        this.existing = grants.stream()
                .filter(grant -> own.matcher(grant.who()).matches())
                .toList();
    }

    /** Returns the name of an importing cluster, or throws {@link IllegalArgumentException} if it is invalid. */
    public static String checkName(String importer) {
        if (!IMPORTER.matcher(importer).matches()) {
            throw new IllegalArgumentException("invalid cluster name (expected: 1..40 of [A-Za-z0-9._-])");
        }
        return importer;
    }

    /** Generates the next token, which is not valid until it is granted. */
    public Token generate() {
        int last = existing.stream()
                .mapToInt(grant ->
                        Integer.parseInt(grant.who().substring(grant.who().lastIndexOf('.') + 1)))
                .max()
                .orElse(0);
        return Token.generate(prefix + (last + 1));
    }

    /**
     * Returns the requests that make the existing tokens expire after the overlap. A token that expires sooner is left unchanged.
     *
     * @param overlap the remaining lifetime; zero means as soon as possible
     */
    public List<GrantRequest> expireAfter(Duration overlap, long registryTimeMillis) {
        long millis = Math.max(1, overlap.toMillis()); // in a request, zero means no expiry
        return existing.stream()
                .filter(grant -> grant.expiresAtMillis() == 0 || grant.expiresAtMillis() - registryTimeMillis > millis)
                .map(grant -> GrantRequest.of(grant.who(), grant.rules()).withExpiresAfter(Duration.ofMillis(millis)))
                .toList();
    }
}
