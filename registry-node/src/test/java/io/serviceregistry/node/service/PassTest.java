package io.serviceregistry.node.service;

import static io.serviceregistry.node.testkit.Gates.byOperator;
import static io.serviceregistry.node.testkit.Gates.grant;
import static io.serviceregistry.node.testkit.Gates.rule;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.auth.Proof;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.RevokeGrant;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.Gates;
import io.serviceregistry.node.testkit.LoggedRegistry;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the authorization of one request to discover the payments service while the replicated state changes. */
class PassTest {
    private final LoggedRegistry registry = LoggedRegistry.started();
    private final Pass pass = new Pass(
            Gates.anonymous(Duration.ofSeconds(1)),
            Action.READ,
            new Proof(Gates.holder("pay"), Optional.empty(), () -> true),
            List.of(Need.of(Verb.DISCOVER, Fixtures.service("payments"))),
            Gates.auth(Gates.OPEN, Gates.NO_BUDGETS, new ManualClock()));

    @BeforeEach
    void closeAndGrant() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.RIGHTS));
        registry.apply(new SetClosed(true));
        viewAfter(grant("pay", rule(Verb.DISCOVER, "payments")));
    }

    @Test
    void rightsAreFoundOnceWhileGrantsStayTheSame() {
        Rights found = pass.require(view());

        assertThat(pass.require(viewAfter(Fixtures.register("payments/i-1")))).isSameAs(found);
    }

    @Test
    void rightsAreFoundAnewWhenGrantsChangeWithinTheCall() {
        assertThat(pass.isAllowedBy(view())).isTrue();

        assertThat(pass.isAllowedBy(viewAfter(grant("pay", rule(Verb.DISCOVER, "orders")))))
                .isFalse();
        assertThat(pass.isAllowedBy(viewAfter(grant("pay", rule(Verb.DISCOVER, "pay*")))))
                .isTrue();
        assertThat(pass.findRights(viewAfter(new RevokeGrant("token:pay")))).isEmpty();
    }

    private CatalogView viewAfter(Command command) {
        registry.apply(registry.nextHeader(registry.timeMillis()), List.of(byOperator(command)));
        return view();
    }

    private CatalogView view() {
        return new CatalogView(registry.image());
    }
}
