package io.serviceregistry.cli.federation;

import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.proto.v1.Grant;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Names the token of an importing cluster, {@code federation-NAME.1}. Release 1.3 raised the number with each invitation. */
public final class InvitationTokens {
    /** Leaves room for the prefix and the number in a token name, which has at most 64 characters. */
    private static final Pattern IMPORTER = Pattern.compile("[A-Za-z0-9._-]{1,40}");

    private InvitationTokens() {}

    /** Returns the name of an importing cluster, or throws {@link IllegalArgumentException} if it is invalid. */
    public static String checkName(String importer) {
        if (!IMPORTER.matcher(importer).matches()) {
            throw new IllegalArgumentException("invalid cluster name (expected: 1..40 of [A-Za-z0-9._-])");
        }
        return importer;
    }

    /** Selects the tokens of an importing cluster from all grants, newest first. */
    public static List<Grant> of(String importer, List<Grant> grants) {
        Pattern own = Pattern.compile(Pattern.quote("token:federation-" + importer + '.') + "[0-9]{1,9}");
        return grants.stream()
                .filter(grant -> own.matcher(grant.getWho()).matches())
                .sorted(Comparator.comparingInt(InvitationTokens::number).reversed())
                .toList();
    }

    /** Generates a secret for the first of the importing cluster's tokens, or for a new token if it has none. */
    public static Token generate(String importer, List<Grant> existing) {
        return Token.generate("federation-" + importer + '.' + (existing.isEmpty() ? 1 : number(existing.get(0))));
    }

    private static int number(Grant token) {
        return Integer.parseInt(token.getWho().substring(token.getWho().lastIndexOf('.') + 1));
    }
}
