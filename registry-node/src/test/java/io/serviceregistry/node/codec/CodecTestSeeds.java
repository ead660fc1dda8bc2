package io.serviceregistry.node.codec;

import java.util.stream.LongStream;

/** Seeds for generated test values: a fixed range plus one fresh seed per run, or only the seed given with {@code -Dseed}. */
final class CodecTestSeeds {
    private CodecTestSeeds() {}

    static Iterable<Long> some(int count) {
        String given = System.getProperty("seed");
        LongStream seeds = given == null
                ? LongStream.concat(LongStream.range(0, count), LongStream.of(System.nanoTime()))
                : LongStream.of(Long.parseLong(given));
        return seeds.boxed().toList();
    }
}
