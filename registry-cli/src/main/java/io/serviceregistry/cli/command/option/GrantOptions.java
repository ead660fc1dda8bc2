package io.serviceregistry.cli.command.option;

import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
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
                "The rule 'admin' allows managing grants and saving backups. 'none' allows only reading"
                        + " status, members and metrics."
            })
    private List<String> rules = new ArrayList<>();

    @Option(
            names = "--for",
            paramLabel = "DURATION|never",
            converter = DurationOrKeyword.RemoveAfter.class,
            description =
                    "Time until the grant expires, in registry time. Default: unchanged, or never for a new grant.")
    private @Nullable DurationOrKeyword lifetime;

    @Option(
            names = "--note",
            paramLabel = "TEXT",
            description = "Free-form description of the grant. Default: unchanged.")
    private @Nullable String note;

    public GrantRequest request(String who, String tokenHash) {
        if (lifetime != null && Duration.ZERO.equals(lifetime.duration())) {
            throw new IllegalArgumentException("--for: 0s (expected: a longer time, or never)");
        }
        List<Rule> parsed = rules.stream()
                .filter(rule -> !rule.equalsIgnoreCase("none"))
                .map(Rule::parse)
                .toList();
        Duration expiresAfter =
                lifetime == null ? null : Objects.requireNonNullElse(lifetime.duration(), Duration.ZERO);
        return new GrantRequest(who, parsed, note, expiresAfter, tokenHash);
    }
}
