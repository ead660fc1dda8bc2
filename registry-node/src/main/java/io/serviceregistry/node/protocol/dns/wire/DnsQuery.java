package io.serviceregistry.node.protocol.dns.wire;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * A DNS query, parsed as far as it is valid (RFC 1035, 4.1; RFC 6891). It is parsed in one pass without following compression pointers:
 * only the first name is needed, and that has nothing earlier to point to.
 */
public final class DnsQuery {
    public static final int HEADER_BYTES = 12;
    static final short CLASS_IN = 1;
    public static final int RESPONSE = 0x8000;
    static final int OPCODE = 0x7800;

    private static final int RECURSION_DESIRED = 0x0100;

    /** Maximum size of a query in bytes. The longest name with all common options and padding needs less than half of it. */
    public static final int MAX_BYTES = 2_048;

    /** UDP payload size in bytes that every DNS client accepts. */
    private static final int DEFAULT_UDP_BYTES = 512;

    private final ByteBuffer in;
    private DnsName name = new DnsName(List.of());
    private DnsRecordType type = DnsRecordType.OTHER;
    private int questionBytes;
    private boolean edns;
    private int ednsVersion;
    private int udpBytes = DEFAULT_UDP_BYTES;
    private DnsResponseCode status = DnsResponseCode.FORMERR;

    private DnsQuery(byte[] message) {
        this.in = ByteBuffer.wrap(message);
    }

    /** Parses a message. Returns empty if it must be dropped: it is shorter than a header, or is a response, which could cause a loop. */
    public static Optional<DnsQuery> read(byte[] message) {
        DnsQuery query = new DnsQuery(message);
        if (message.length < HEADER_BYTES || (query.flags() & RESPONSE) != 0) {
            return Optional.empty();
        }
        try {
            query.status = query.readSections();
        } catch (BufferUnderflowException e) {
            query.status = DnsResponseCode.FORMERR;
        }
        return Optional.of(query);
    }

    /** Returns a query that this node sends to a recursive resolver. */
    public static DnsQuery recursive(DnsName name, DnsRecordType type) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + name.bytes() + 2 * Short.BYTES);
        out.putShort(2, (short) RECURSION_DESIRED).putShort(4, (short) 1).position(HEADER_BYTES);
        name.writeTo(out);
        return read(out.putShort(type.number()).putShort(CLASS_IN).array()).orElseThrow();
    }

    /** Returns a copy of the message with another id. */
    public byte[] withId(short id) {
        return ByteBuffer.wrap(in.array().clone()).putShort(0, id).array();
    }

    public boolean desiresRecursion() {
        return (flags() & RECURSION_DESIRED) != 0;
    }

    public short id() {
        return in.getShort(0);
    }

    int flags() {
        return in.getChar(2);
    }

    /** Returns NOERROR if the query is valid and supported, or else the error code to respond with. */
    public DnsResponseCode status() {
        return (flags() & OPCODE) == 0 ? status : DnsResponseCode.NOTIMP;
    }

    /** Returns the queried name in lower case. */
    public DnsName name() {
        return name;
    }

    public DnsRecordType type() {
        return type;
    }

    /** Returns the question section (name, type and class) exactly as received, or an empty buffer if it could not be parsed. */
    public ByteBuffer questionSection() {
        return in.slice(HEADER_BYTES, questionBytes);
    }

    boolean hasEdns() {
        return edns;
    }

    /** Returns the maximum UDP response size that the client accepts, in bytes. */
    int udpBytes() {
        return udpBytes;
    }

    private DnsResponseCode readSections() {
        int questions = in.position(4).getChar();
        int records = in.getChar() + in.getChar() + in.getChar();
        if (questions != 1 || !readName()) {
            return DnsResponseCode.FORMERR;
        }
        type = DnsRecordType.of(in.getChar());
        boolean internet = in.getShort() == CLASS_IN;
        questionBytes = in.position() - HEADER_BYTES;
        for (int i = 0; i < records; i++) {
            if (!readRecord()) {
                return DnsResponseCode.FORMERR;
            }
        }
        if (ednsVersion != 0) {
            return DnsResponseCode.BADVERS;
        }
        if (!internet) {
            return DnsResponseCode.REFUSED;
        }
        return type == DnsRecordType.AXFR || type == DnsRecordType.IXFR
                ? DnsResponseCode.NOTIMP
                : DnsResponseCode.NOERROR;
    }

    private boolean readName() {
        List<String> labels = new ArrayList<>();
        for (int length = nextByte(); length != 0; length = nextByte()) {
            if (length > DnsName.MAX_LABEL_BYTES || in.position() + length - HEADER_BYTES >= DnsName.MAX_BYTES) {
                return false;
            }
            byte[] label = new byte[length];
            in.get(label);
            labels.add(new String(label, StandardCharsets.ISO_8859_1).toLowerCase(Locale.ROOT));
        }
        name = new DnsName(labels);
        return true;
    }

    /** Reads the EDNS fields of an OPT record, and skips its options and any other record. Returns false if the record is malformed. */
    private boolean readRecord() {
        int length = nextByte();
        boolean rootOwner = length == 0;
        while (length != 0 && length <= DnsName.MAX_LABEL_BYTES) {
            skip(length);
            length = nextByte();
        }
        if (length >= DnsName.POINTER) {
            skip(1);
        } else if (length != 0) {
            return false;
        }
        if (in.getShort() != DnsRecordType.OPT.number()) {
            skip(Short.BYTES + Integer.BYTES); // class and TTL
        } else if (edns || !rootOwner) {
            return false;
        } else {
            edns = true;
            udpBytes = Math.max(DEFAULT_UDP_BYTES, in.getChar());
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
