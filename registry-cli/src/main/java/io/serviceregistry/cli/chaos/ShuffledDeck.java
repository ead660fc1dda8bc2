package io.serviceregistry.cli.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Draws at random without replacement, and then starts again, so that a short run covers every choice. Not thread-safe. */
final class ShuffledDeck<T> {
    private final List<T> choices;
    private final SplittableRandom random;
    private final List<T> undrawn = new ArrayList<>();

    ShuffledDeck(List<T> choices, SplittableRandom random) {
        this.choices = List.copyOf(choices);
        this.random = random;
    }

    T draw() {
        if (undrawn.isEmpty()) {
            undrawn.addAll(choices);
        }
        return undrawn.remove(random.nextInt(undrawn.size()));
    }
}
