package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.lock.state.LockDomain;
import io.serviceregistry.node.core.state.StateImage;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Generates the commands of sessions, locks and keys for a {@link RandomLog}. Most refer to the current state, so that they succeed. */
final class RandomLockAndKeyCommands {
    private static final List<String> NAMES = List.of("a", "a/1", "a/2", "ab", "b");
    private static final List<String> PREFIXES = List.of("", "a", "a/", "b");

    private final SplittableRandom random;
    private final LongUnaryOperator distortion;

    /** Creates a generator that passes its numbers through {@code distortion}, which may replace them with extreme ones. */
    RandomLockAndKeyCommands(SplittableRandom random, LongUnaryOperator distortion) {
        this.random = random;
        this.distortion = distortion;
    }

    Command next(StateImage image) {
        String namespace = oneIn(8) ? "other" : "default";
        QualifiedName name = new QualifiedName(namespace, oneOf(NAMES.subList(0, 3)));
        int choice = random.nextInt(20);
        if (choice == 0 || (image.locks().sessions().size() < 3 && oneIn(2))) {
            long ttlMillis = oneIn(8) ? 0 : Math.max(0, number(1_000 + 1_000 * random.nextInt(8)));
            return new OpenSession(new SessionSpec(
                    name, ttlMillis, oneIn(2), number(oneIn(2) ? 0 : 2_000), oneOf(List.of("", "data"))));
        }
        return switch (choice) {
            case 1 -> new CloseSession(namespace, session(image));
            case 2, 3, 4, 5, 6 -> new AcquireLock(name, session(image), "v" + random.nextInt(2), !oneIn(4));
            case 7, 8 -> new ReleaseLock(name, session(image));
            case 9 -> Fixtures.renew(Math.max(0, session(image)));
            case 10 ->
                new SetKeyValueLimits(
                        oneIn(2)
                                ? KeyValueLimits.DEFAULT
                                : new KeyValueLimits(
                                        number(oneIn(2) ? 20 + random.nextInt(20) : 5_000), 1 + random.nextInt(3), 2));
            default ->
                new KeyTransaction(namespace, oneIn(8) ? tooManyForASession(image) : operations(namespace, image));
        };
    }

    private List<KeyOperation> tooManyForASession(StateImage image) {
        long session = Math.max(1, session(image));
        return IntStream.rangeClosed(0, LockDomain.MAX_PER_SESSION)
                .mapToObj(i -> KeyOperation.of(KeyOperation.Type.PUT, "b" + i, session))
                .toList();
    }

    private List<KeyOperation> operations(String namespace, StateImage image) {
        return Stream.generate(() -> operation(namespace, image))
                .limit(1 + random.nextInt(3))
                .toList();
    }

    private KeyOperation operation(String namespace, StateImage image) {
        KeyOperation.Type type = oneIn(3)
                ? oneOf(List.of(KeyOperation.Type.PUT, KeyOperation.Type.SET, KeyOperation.Type.ACQUIRE))
                : oneOf(List.of(KeyOperation.Type.values()));
        QualifiedName key = new QualifiedName(namespace, oneOf(type.isOnPrefix() ? PREFIXES : NAMES));
        Optional<KeyValue> entry = Optional.ofNullable(image.keys().entries().get(key));
        long argument = switch (type) {
            case CHECK_REVISION ->
                sometimesOff(entry.map(KeyValue::modifiedRevision).orElse(0L));
            case CHECK_PREFIX_UNCHANGED -> number(image.keys().revision() + 1 - random.nextInt(5));
            case CHECK_LOCK ->
                sometimesOff(image.locks().findHolder(key).map(LockClaim::token).orElse(0L));
            case CHECK_SESSION, RELEASE ->
                sometimesOff(entry.map(KeyValue::sessionId).orElse(0L));
            case PUT -> oneIn(2) ? 0 : session(image);
            case ACQUIRE -> session(image);
            case SET, DELETE, DELETE_PREFIX -> 0;
        };
        ByteValue value =
                type.isCondition() ? ByteValue.EMPTY : ByteValue.wrap(new byte[oneIn(2) ? 1 : random.nextInt(4)]);
        return new KeyOperation(type, key.name(), value, oneIn(4) ? -1 : 0, argument);
    }

    /** Returns the id of an open session or, occasionally, of any lease. */
    private long session(StateImage image) {
        List<Long> open = List.copyOf(image.locks().sessions().keySet());
        return number(
                open.isEmpty() || oneIn(10) ? random.nextLong(image.scalars().nextLeaseId() + 1) : oneOf(open));
    }

    private long sometimesOff(long correct) {
        return number(oneIn(4) ? correct - 1 + random.nextInt(3) : correct);
    }

    private long number(long sensible) {
        return distortion.applyAsLong(sensible);
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
