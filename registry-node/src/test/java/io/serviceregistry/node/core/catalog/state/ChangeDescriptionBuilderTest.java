package io.serviceregistry.node.core.catalog.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChangeDescriptionBuilderTest {
    private static final String INSTANCE = "cart/a";

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void quotesTheOutputOfFailingChecks() {
        assertThat(historyOfAFailure(FeatureLevel.CHECK_OUTPUT_IN_HISTORY))
                .containsExactly(
                        "check db is CRITICAL: starting",
                        "check db is CRITICAL: refused",
                        "check db CRITICAL to PASSING",
                        "check db PASSING to CRITICAL: disk full",
                        "check db was CRITICAL: disk full");
    }

    @Test
    void keepsTheReleasedTextsBelowItsFeatureLevel() {
        assertThat(historyOfAFailure(FeatureLevel.CHECK_OUTPUT_IN_HISTORY - 1))
                .containsExactly(
                        "",
                        "checks",
                        "check db CRITICAL to PASSING",
                        "check db PASSING to CRITICAL",
                        "check db was CRITICAL");
    }

    @Test
    void abbreviatesLongTextsWithoutSplittingACharacter() {
        String start = "x".repeat(ChangeDescriptionBuilder.MAX_OUTPUT_CHARS - 1);
        register(FeatureLevel.CHECK_OUTPUT_IN_HISTORY, start + Character.toString(0x1F525), "a", "b", "c");

        assertThat(details().get(0))
                .startsWith("check a is CRITICAL: " + start + "..., check b")
                .hasSize(ChangeDescriptionBuilder.MAX_DESCRIPTION_CHARS + 3);
    }

    @Test
    void describesARegistrationThatReplacesAnotherFromItsFeatureLevelOn() {
        InstanceSpec first = Fixtures.atEndpoint("http://10.0.0.1:80", Fixtures.spec(INSTANCE)).toBuilder()
                .zone("")
                .weight(100)
                .build();
        InstanceSpec second = Fixtures.atEndpoint("http://user:secret@10.0.0.2:80/secret", first).toBuilder()
                .zone("b")
                .weight(5)
                .tags(List.of("canary"))
                .metadata(new TreeMap<>(Map.of("version", "secret")))
                .build();
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.DESCRIBED_REPLACEMENTS - 1));
        Stream.of(second, first).forEach(spec -> registry.register(Fixtures.register(spec)));
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.DESCRIBED_REPLACEMENTS));
        registry.register(Fixtures.register(second));

        assertThat(details())
                .containsExactly(
                        "",
                        "",
                        "weight 100 to 5, zone none to b, address http://10.0.0.1:80 to http://10.0.0.2:80, tags blue to canary, metadata version");
    }

    private List<String> historyOfAFailure(int level) {
        register(level, "starting", "db");
        registry.advance(1);
        registry.apply(Fixtures.report(INSTANCE, "db", CheckStatus.CRITICAL, "refused"));
        registry.apply(Fixtures.report(INSTANCE, "db", CheckStatus.PASSING, "ok"));
        registry.apply(Fixtures.report(INSTANCE, "db", CheckStatus.CRITICAL, "disk\r\nfull\n"));
        registry.advance(60_000);
        registry.expireAll();
        return details();
    }

    private void register(int level, String output, String... checkNames) {
        registry.apply(new RaiseFeatureLevel(registry.term(), level));
        List<HealthCheck> checks = Stream.of(checkNames)
                .map(name -> new HealthCheck(name, CheckStatus.CRITICAL, output, null, 1_000, HealthCheck.NO_TIMESTAMP))
                .toList();
        registry.apply(Fixtures.register(Fixtures.spec(INSTANCE, 1_000, 0).withChecks(checks)));
    }

    private List<String> details() {
        return registry.image().history().values().stream()
                .map(ChangeHistoryRecord::detail)
                .toList();
    }
}
