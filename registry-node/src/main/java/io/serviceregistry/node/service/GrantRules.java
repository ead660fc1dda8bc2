package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.TokenText;
import io.serviceregistry.node.core.access.Identity;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.SetGrant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Validates the fields of a permission grant. Each method returns the normalized value or throws {@link InvalidFieldException}. */
final class GrantRules {
    static final int MAX_RULES = 64;
    static final int MAX_NOTE_BYTES = 255;
    static final long MAX_MILLIS = Duration.ofDays(3_653).toMillis();

    /** Matches the subject of a grant. A wildcard must follow a separator, so that a grant for {@code ci/*} cannot match {@code cinema}. */
    private static final Pattern WHO = Pattern.compile(
            "anonymous|token:[A-Za-z0-9._-]{1,64}|(spiffe://[A-Za-z0-9._/-]*|jwt:[^\\p{C}*]*)((?<=[/:])\\*|(?<![/:]))");

    private static final Pattern NAMES = Pattern.compile("[A-Za-z0-9._-]{1,255}|[A-Za-z0-9._-]{0,254}\\*");

    private GrantRules() {}

    static SetGrant grant(SetGrant asked) {
        String who = who(asked.who());
        FieldRules.count("rules", asked.rules().size(), MAX_RULES);
        List<Rule> rules = new ArrayList<>();
        asked.rules().forEach(rule -> rules.add(rule("rules[" + rules.size() + ']', rule)));
        if (asked.note() != null) {
            FieldRules.text("note", withoutSecret("note", asked.note()), MAX_NOTE_BYTES);
        }
        if (asked.expiresAfterMillis() != null) {
            FieldRules.number("expires_after_millis", asked.expiresAfterMillis(), 0, MAX_MILLIS);
        }
        return new SetGrant(who, rules, asked.note(), asked.expiresAfterMillis(), hash(who, asked.tokenHash()));
    }

    static String who(String who) {
        if (!WHO.matcher(FieldRules.text("who", withoutSecret("who", who), Identity.MAX_NAME_BYTES))
                .matches()) {
            throw new InvalidFieldException(
                    "who",
                    who,
                    "anonymous, token:NAME, spiffe://DOMAIN/PATH or jwt:NAME, beginning in small letters; the last two may end in /* or :*");
        }
        return who;
    }

    private static Rule rule(String path, Rule asked) {
        Rule rule = new Rule(
                asked.verbs(),
                asked.namespace().isEmpty()
                        ? InstanceRules.DEFAULT_NAMESPACE
                        : names(path + ".namespace", asked.namespace()),
                names(path + ".service", asked.service()));
        if (rule.verbs().isEmpty()) {
            throw InvalidFieldException.noting(path + ".verbs", "none", "at least one");
        }
        if (rule.verbs().contains(Verb.ADMIN)
                && !(rule.namespace().equals(Rule.ALL) && rule.service().equals(Rule.ALL))) {
            throw new InvalidFieldException(path + ".verbs", "ADMIN", "ADMIN with namespace * and service * alone");
        }
        return rule;
    }

    private static String names(String field, String pattern) {
        if (!NAMES.matcher(pattern).matches()) {
            throw new InvalidFieldException(
                    field, pattern, "1..255 bytes of [A-Za-z0-9._-], of which the last may be *");
        }
        return pattern;
    }

    /** Validates a token hash. The error omits the value, which may be the token itself. */
    private static String hash(String who, String text) {
        if (text.isEmpty()) {
            return text;
        }
        return TokenText.findHash(text)
                .filter(hash -> who.startsWith(Identity.TOKEN))
                .orElseThrow(() -> InvalidFieldException.noting(
                        "token_hash",
                        text.length() + " characters",
                        "for token:NAME, its SHA-256 as 64 hexadecimal digits; else absent"));
    }

    private static String withoutSecret(String field, String text) {
        if (TokenText.mayHoldSecret(text)) {
            throw InvalidFieldException.noting(field, "a whole token", "no secret; a token is named token:NAME");
        }
        return text;
    }
}
