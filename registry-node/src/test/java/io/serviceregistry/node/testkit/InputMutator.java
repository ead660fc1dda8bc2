package io.serviceregistry.node.testkit;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.SplittableRandom;

/** Randomly mutates valid input, to test that a parser accepts or rejects any input without crashing. */
public final class InputMutator {
    private static final byte[] SPECIAL_BYTES = {
        0, 1, 0x7F, -128, -1, '\n', '\r', ' ', '"', '\\', ',', ':', '=', '-', '9', '(', '[', '{', '%', '&', '*', '!'
    };

    private InputMutator() {}

    /** Returns a copy with one to four mutations: a flipped bit, a replaced byte, a deleted or repeated range, or truncation. */
    public static byte[] of(byte[] valid, SplittableRandom random) {
        byte[] bytes = valid;
        for (int left = 1 + random.nextInt(4); left > 0 && bytes.length > 0; left--) {
            int from = random.nextInt(bytes.length);
            int length = 1 + random.nextInt(Math.min(16, bytes.length - from));
            bytes = switch (random.nextInt(9)) {
                case 0, 1, 2 -> splice(bytes, from, 1, new byte[] {(byte) (bytes[from] ^ 1 << random.nextInt(8))}, 1);
                case 3, 4, 5 ->
                    splice(bytes, from, 1, new byte[] {SPECIAL_BYTES[random.nextInt(SPECIAL_BYTES.length)]}, 1);
                case 6 -> splice(bytes, from, length, bytes, 0);
                case 7 ->
                    splice(bytes, from, 0, Arrays.copyOfRange(bytes, from, from + length), 1 << random.nextInt(13));
                default -> Arrays.copyOf(bytes, from);
            };
        }
        return bytes;
    }

    public static String of(String valid, SplittableRandom random) {
        return new String(of(valid.getBytes(StandardCharsets.UTF_8), random), StandardCharsets.UTF_8);
    }

    private static byte[] splice(byte[] bytes, int at, int lost, byte[] piece, int times) {
        ByteArrayOutputStream spliced = new ByteArrayOutputStream();
        spliced.write(bytes, 0, at);
        for (int i = 0; i < times; i++) {
            spliced.writeBytes(piece);
        }
        spliced.write(bytes, at + lost, bytes.length - at - lost);
        return spliced.toByteArray();
    }
}
