package io.serviceregistry.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeAddresses;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AddressExchangeTest {
    private final AddressBook book = new AddressBook("n1", new AddressBookTest.Kept());
    private final AddressExchange exchange = new AddressExchange(
            "n1",
            List.of(new ClusterConfig("test", List.of(new Member("n2", at("b"))))),
            book,
            new CountedCalls(),
            () -> {});
    private boolean reachable = true;
    private int calls;

    @Test
    void deliveredEntriesAreRepeatedRarely() {
        rounds(AddressExchange.ROUNDS_WITHOUT_NEWS);
        assertThat(calls).isEqualTo(1);
        rounds(1);
        assertThat(calls).isEqualTo(2);
    }

    @Test
    void aChangeIsSentInTheNextRound() {
        rounds(1);
        book.say("n3", at("c"));
        rounds(2);
        assertThat(calls).isEqualTo(2);
    }

    @Test
    void anUnreachableNodeIsCalledInEveryRound() {
        reachable = false;
        rounds(3);
        assertThat(calls).isEqualTo(3);
    }

    private void rounds(int count) {
        for (int i = 0; i < count; i++) {
            exchange.run();
        }
    }

    private static NodeAddresses at(String host) {
        return NodeAddresses.parse(port -> port.isRequired() ? host + ':' + (port.ordinal() + 1) : "");
    }

    private final class CountedCalls implements AddressCalls {
        @Override
        public CompletableFuture<List<AddressEntry>> exchange(
                Address address, Collection<AddressEntry> entries, Duration timeout) {
            calls++;
            return reachable
                    ? CompletableFuture.completedFuture(List.copyOf(entries))
                    : CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
        }

        @Override
        public void keep(Set<Address> addresses) {}

        @Override
        public void close() {}
    }
}
