package io.serviceregistry.node.membership.address;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.cluster.NodeAddresses;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AddressBookTest {
    private static final int NODES = 5;

    /** An address store that retains the last saved entries in memory. */
    static final class InMemoryStore implements AddressBookStore {
        private List<AddressBookEntry> entries = List.of();

        @Override
        public Collection<AddressBookEntry> load() {
            return entries;
        }

        @Override
        public void save(Collection<AddressBookEntry> now) {
            entries = List.copyOf(now);
        }
    }

    @Test
    void onlyChangedAddressesRaiseTheGenerationAndPropagate() {
        AddressBook n1 = new AddressBook("n1", new InMemoryStore());
        AddressBook n2 = new AddressBook("n2", new InMemoryStore());
        n1.announce("n1", at("a"));
        n1.announce("n1", at("a"));
        assertThat(n1.entries()).containsValue(new AddressBookEntry("n1", 1, at("a")));
        assertThat(n2.merge(n1.entries().values())).isTrue();
        assertThat(n2.merge(n1.entries().values())).as("no news").isFalse();
        n1.announce("n1", at("b"));
        n2.merge(n1.entries().values());
        assertThat(n2.find("n1")).contains(at("b"));
    }

    @Test
    void aNodeThatLostItsGenerationSupersedesItsOldEntry() {
        AddressBook n2 = new AddressBook("n2", new InMemoryStore());
        n2.merge(List.of(new AddressBookEntry("n1", 7, at("old"))));
        AddressBook n1 = new AddressBook("n1", new InMemoryStore());
        n1.announce("n1", at("new"));
        n1.merge(n2.entries().values());
        n2.merge(n1.entries().values());
        assertThat(n2.find("n1")).contains(at("new"));
        assertThat(n1.find("n1")).contains(at("new"));
    }

    @Test
    void theAddressesOfAnAddedNodeSupersedeThoseOfItsPredecessor() {
        AddressBook leader = new AddressBook("n1", new InMemoryStore());
        leader.merge(List.of(new AddressBookEntry("n3", 4, at("former"))));
        leader.announce("n3", at("added"));
        AddressBook late = new AddressBook("n2", new InMemoryStore());
        late.merge(List.of(new AddressBookEntry("n3", 4, at("former"))));
        late.merge(leader.entries().values());
        assertThat(late.find("n3")).contains(at("added"));
    }

    @Test
    void theNumberOfEntriesIsBounded() {
        AddressBook book = new AddressBook("n1", new InMemoryStore());
        book.announce("n1", at("a"));
        book.merge(IntStream.range(0, 1_000)
                .mapToObj(i -> new AddressBookEntry("x" + i, 1, at("x" + i)))
                .toList());
        assertThat(book.entries()).hasSize(AddressBook.MAX_ENTRIES);
        book.merge(List.of(new AddressBookEntry("x1", 2, at("y"))));
        assertThat(book.find("x1")).contains(at("y"));
    }

    /** After any sequence of address changes, restarts, lost disks and gossip, full gossip rounds give every node the current addresses. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void allNodesConvergeOnTheCurrentAddresses(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            Map<String, InMemoryStore> disks = new HashMap<>();
            Map<String, AddressBook> books = new TreeMap<>();
            Map<String, NodeAddresses> truth = new TreeMap<>();
            for (int i = 0; i < NODES; i++) {
                start("n" + i, at("h" + i), disks, books, truth);
            }
            for (int step = 0; step < 60; step++) {
                String node = "n" + random.nextInt(NODES);
                String other = "n" + random.nextInt(NODES);
                switch (random.nextInt(4)) {
                    case 0 -> start(node, at("h" + random.nextInt(3 * NODES)), disks, books, truth);
                    case 1 -> {
                        if (random.nextInt(4) == 0) {
                            disks.remove(node);
                        }
                        start(node, at("h" + random.nextInt(3 * NODES)), disks, books, truth);
                    }
                    default -> of(other, books).merge(of(node, books).entries().values());
                }
            }
            // Several rounds are needed: a wrong entry must reach its node, and the correction must then reach all
            // others.
            for (int times = 0; times < 3; times++) {
                for (AddressBook from : books.values()) {
                    for (AddressBook to : books.values()) {
                        to.merge(from.entries().values());
                    }
                }
            }
            for (AddressBook book : books.values()) {
                truth.forEach((node, addresses) -> assertThat(book.find(node)).contains(addresses));
            }
        }
    }

    private static void start(
            String node,
            NodeAddresses addresses,
            Map<String, InMemoryStore> disks,
            Map<String, AddressBook> books,
            Map<String, NodeAddresses> truth) {
        AddressBook book = new AddressBook(node, disks.computeIfAbsent(node, id -> new InMemoryStore()));
        book.announce(node, addresses);
        books.put(node, book);
        truth.put(node, addresses);
    }

    private static AddressBook of(String node, Map<String, AddressBook> books) {
        return Objects.requireNonNull(books.get(node));
    }

    private static NodeAddresses at(String host) {
        return NodeAddresses.parse(port -> port.isRequired() ? host + ":1" : "");
    }
}
