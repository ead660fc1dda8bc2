package io.serviceregistry.node.dns;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A message of a client, as far as it could be read (RFC 1035, 4.1; RFC 6891). It is read in one pass, and no pointer is followed: the
 * only name that matters is the first, which has nothing to point at.
 */
final class Question {
    static final int HEADER_BYTES = 12;
    static final short INTERNET = 1;
    static final int RESPONSE = 0x8000;
    static final int OPCODE = 0x7800;

    private static final int RECURSION_DESIRED = 0x0100;

    /** The longest name with every usual option, padded, takes less than half. */
    static final int MAX_BYTES = 2_048;

    /** What every client takes by UDP. */
    private static final int PLAIN_BYTES = 512;

    private final ByteBuffer in;
    private Name name = new Name(List.of());
    private RecordType type = RecordType.OTHER;
    private int echoBytes;
    private boolean edns;
    private int ednsVersion;
    private int udpBytes = PLAIN_BYTES;
    private ResponseCode verdict = ResponseCode.FORMERR;

    private Question(byte[] message) {
        this.in = ByteBuffer.wrap(message);
    }

    /** Empty for what gets no answer: less than a header, or an answer, which two servers would send to and fro for ever. */
    static Optional<Question> read(byte[] message) {
        Question question = new Question(message);
        if (message.length < HEADER_BYTES || (question.flags() & RESPONSE) != 0) {
            return Optional.empty();
        }
        try {
            question.verdict = question.readSections();
        } catch (BufferUnderflowException e) {
            question.verdict = ResponseCode.FORMERR;
        }
        return Optional.of(question);
    }

    /** Returns a query of this node's own, for a recursive resolver. */
    static Question recursive(Name name, RecordType type) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + name.bytes() + 2 * Short.BYTES);
        out.putShort(2, (short) RECURSION_DESIRED).putShort(4, (short) 1).position(HEADER_BYTES);
        name.writeTo(out);
        return read(out.putShort(type.number()).putShort(INTERNET).array()).orElseThrow();
    }

    /** Returns a copy of the message with another id. */
    byte[] withId(short id) {
        return ByteBuffer.wrap(in.array().clone()).putShort(0, id).array();
    }

    boolean desiresRecursion() {
        return (flags() & RECURSION_DESIRED) != 0;
    }

    short id() {
        return in.getShort(0);
    }

    int flags() {
        return in.getChar(2);
    }

    /** NOERROR when it is to be looked up. */
    ResponseCode verdict() {
        return (flags() & OPCODE) == 0 ? verdict : ResponseCode.NOTIMP;
    }

    /** In lower case. */
    Name name() {
        return name;
    }

    RecordType type() {
        return type;
    }

    /** Name, type and class as they came; nothing when they could not be read. */
    ByteBuffer echo() {
        return in.slice(HEADER_BYTES, echoBytes);
    }

    boolean hasEdns() {
        return edns;
    }

    /** The longest datagram that the client takes. */
    int udpBytes() {
        return udpBytes;
    }

    private ResponseCode readSections() {
        int questions = in.position(4).getChar();
        int records = in.getChar() + in.getChar() + in.getChar();
        if (questions != 1 || !readName()) {
            return ResponseCode.FORMERR;
        }
        type = RecordType.of(in.getChar());
        boolean internet = in.getShort() == INTERNET;
        echoBytes = in.position() - HEADER_BYTES;
        for (int i = 0; i < records; i++) {
            if (!readRecord()) {
                return ResponseCode.FORMERR;
            }
        }
        if (ednsVersion != 0) {
            return ResponseCode.BADVERS;
        }
        if (!internet) {
            return ResponseCode.REFUSED;
        }
        return type == RecordType.AXFR || type == RecordType.IXFR ? ResponseCode.NOTIMP : ResponseCode.NOERROR;
    }

    private boolean readName() {
        List<String> labels = new ArrayList<>();
        for (int length = nextByte(); length != 0; length = nextByte()) {
            if (length > Name.MAX_LABEL_BYTES || in.position() + length - HEADER_BYTES >= Name.MAX_BYTES) {
                return false;
            }
            byte[] label = new byte[length];
            in.get(label);
            labels.add(new String(label, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
        }
        name = new Name(labels);
        return true;
    }

    /** All but OPT are passed over, and so are its options. */
    private boolean readRecord() {
        int length = nextByte();
        boolean ofRoot = length == 0;
        while (length != 0 && length <= Name.MAX_LABEL_BYTES) {
            skip(length);
            length = nextByte();
        }
        if (length >= Name.POINTER) {
            skip(1);
        } else if (length != 0) {
            return false;
        }
        if (in.getShort() != RecordType.OPT.number()) {
            skip(Short.BYTES + Integer.BYTES); // class and TTL
        } else if (edns || !ofRoot) {
            return false;
        } else {
            edns = true;
            udpBytes = Math.max(PLAIN_BYTES, in.getChar());
            ednsVersion = (in.getInt() >> 16) & 0xFF;
        }
        skip(in.getChar());
        return true;
    }

    private int nextByte() {
        return Byte.toUnsignedInt(in.get());
    }

    private void skip(int bytes) {
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + bytes);
    }
}
