package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.GrantSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.auth.TokenFormat;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the fields of a permission grant. Each method returns the normalized value or throws {@link FieldValidationException}. */
public final class GrantValidator {
    static final long MAX_MILLIS = Duration.ofDays(3_653).toMillis();

    private GrantValidator() {}

    public static SetGrant grant(SetGrant requested) {
        String who = who(requested.principal());
        FieldValidator.count("rules", requested.rules().size(), GrantSyntax.MAX_RULES);
        List<AccessRule> rules = new ArrayList<>();
        requested.rules().forEach(rule -> rules.add(rule("rules[" + rules.size() + ']', rule)));
        if (requested.note() != null) {
            FieldValidator.text("note", withoutSecret("note", requested.note()), GrantSyntax.MAX_NOTE_BYTES);
        }
        lifetime(requested.expiresAfterMillis());
        return new SetGrant(
                who, rules, requested.note(), requested.expiresAfterMillis(), hash(who, requested.tokenHash()));
    }

    public static RotateToken rotation(RotateToken requested) {
        String who = who(requested.principal());
        if (!who.startsWith(CallerIdentity.TOKEN_PREFIX)) {
            throw new FieldValidationException("who", who, "token:NAME");
        }
        FieldValidator.number("overlap_millis", requested.overlapMillis(), 0, MAX_MILLIS);
        lifetime(requested.expiresAfterMillis());
        return new RotateToken(
                who, hash(who, requested.tokenHash()), requested.overlapMillis(), requested.expiresAfterMillis());
    }

    private static void lifetime(@Nullable Long millis) {
        if (millis != null) {
            FieldValidator.number("expires_after_millis", millis, 0, MAX_MILLIS);
        }
    }

    public static String who(String who) {
        if (!GrantSyntax.SUBJECT
                .matcher(FieldValidator.text("who", withoutSecret("who", who), CallerIdentity.MAX_NAME_BYTES))
                .matches()) {
            throw new FieldValidationException(
                    "who",
                    who,
                    GrantSyntax.SUBJECT_SYNTAX + ", beginning in small letters; the last three may end in /* or :*");
        }
        return who;
    }

    private static AccessRule rule(String path, AccessRule requested) {
        AccessRule rule = new AccessRule(
                requested.verbs(),
                requested.namespace().isEmpty()
                        ? InstanceValidator.DEFAULT_NAMESPACE
                        : names(path + ".namespace", requested.namespace()),
                requested.verbs().stream().allMatch(AccessVerb::appliesToLocksOrKeys)
                                && !requested.verbs().isEmpty()
                        ? lockOrKeyNames(path + ".service", requested.service())
                        : names(path + ".service", requested.service()));
        if (rule.verbs().isEmpty()) {
            throw FieldValidationException.describing(path + ".verbs", "none", "at least one");
        }
        if (!GrantSyntax.hasValidScope(
                rule.verbs().contains(AccessVerb.ADMIN),
                rule.verbs().contains(AccessVerb.BACKUP),
                rule.namespace(),
                rule.service())) {
            throw new FieldValidationException(path + ".verbs", rule.toString(), GrantSyntax.SCOPE_SYNTAX);
        }
        return rule;
    }

    private static String lockOrKeyNames(String field, String pattern) {
        int wildcard = LockAndKeyValidator.text(field, pattern).indexOf('*');
        if (pattern.isEmpty() || (wildcard >= 0 && wildcard != pattern.length() - 1)) {
            throw new FieldValidationException(field, pattern, "a lock name or key, or a prefix followed by *");
        }
        return pattern;
    }

    private static String names(String field, String pattern) {
        if (!GrantSyntax.NAMES.matcher(pattern).matches()) {
            throw new FieldValidationException(
                    field, pattern, "1..255 bytes of [A-Za-z0-9._-], of which the last may be *");
        }
        return pattern;
    }

    /** Validates a token hash. The error omits the value, which may be the token itself. */
    private static String hash(String who, String text) {
        if (text.isEmpty()) {
            return text;
        }
        return TokenFormat.parseHash(text)
                .filter(hash -> who.startsWith(CallerIdentity.TOKEN_PREFIX))
                .orElseThrow(() -> FieldValidationException.describing(
                        "token_hash",
                        text.length() + " characters",
                        "for token:NAME, its SHA-256 as 64 hexadecimal digits; else absent"));
    }

    private static String withoutSecret(String field, String text) {
        if (TokenFormat.mayContainSecret(text)) {
            throw FieldValidationException.describing(field, "a whole token", "no secret; a token is named token:NAME");
        }
        return text;
    }
}
