package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.SetGrantRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Options that specify the rules, lifetime and note of a grant. */
public final class GrantOptions {
    @Option(
            names = "--allow",
            required = true,
            arity = "1..*",
            paramLabel = "RULE",
            description = {
                "Permission rules of the form VERB[,VERB]:[NAMESPACE/]SERVICE, such as"
                        + " register,discover:payments or 'discover:*/*'.",
                "The verbs are discover, register, operate and inspect (history and consumers). Names may end in the wildcard *.",
                "The verbs lock, kv-read and kv-write apply to lock names and keys. Give the namespace if these"
                        + " contain a slash: 'kv-read:default/config/*'.",
                "The rule 'admin' allows managing all grants, and 'admin:shop/*' the tokens named shop.NAME. 'backup' allows saving backups.",
                "'none' allows only reading status, members and metrics."
            })
    private List<String> rules = new ArrayList<>();

    @Mixin
    private GrantLifetimeOption lifetime = new GrantLifetimeOption();

    @Option(
            names = "--note",
            paramLabel = "TEXT",
            description = "Free-form description of the grant. Default: unchanged.")
    private @Nullable String note;

    public SetGrantRequest request(String who, String tokenHash) {
        SetGrantRequest.Builder request =
                SetGrantRequest.newBuilder().setWho(who).setTokenHash(tokenHash);
        rules.stream()
                .filter(rule -> !rule.equalsIgnoreCase("none"))
                .map(Rules::parse)
                .forEach(request::addRules);
        if (note != null) {
            request.setNote(note);
        }
        lifetime.millis().ifPresent(request::setExpiresAfterMillis);
        return request.build();
    }
}
