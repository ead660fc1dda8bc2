package io.serviceregistry.node.protocol.dns.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.config.section.DnsConfig;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes a DNS response (RFC 1035, 4.1). A record that does not fit is omitted together with its additional record. Records must be added
 * in the order of their sections.
 *
 * <p>The TC flag makes a resolver discard the response and repeat the query over TCP, which fails where only UDP passes. Any instance of a
 * service is a usable result, so a datagram that has one gets the flag only with {@code dns.enable-truncate}. A TCP response never has it.
 *
 * <p>The library dnsjava is not used, because version 3.7 took two to three times the CPU time to parse a query and write a response of 3
 * or 40 records.
 */
public final class DnsResponseWriter {
    /** Maximum size of a DNS message in bytes, limited by the 16-bit length prefix over TCP. */
    public static final int MAX_BYTES = 0xFFFF;

    /** Size in bytes of the smallest record: an A record with a compressed name. */
    private static final int MIN_RECORD_BYTES = 16;

    /** Upper bound on the number of records in a DNS message. */
    public static final int MAX_RECORDS = MAX_BYTES / MIN_RECORD_BYTES + 1;

    public static final int TRUNCATED = 0x0200;

    private static final int MAX_STRING_BYTES = 255;

    /** Maximum length of the text of a TXT record, which leaves room for the length bytes and the rest of the message. */
    private static final int MAX_TXT_BYTES = 64_000;

    private static final int OPT_BYTES = 11;
    private static final int MAX_POINTER = 0x3FFF;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int RECURSION_AVAILABLE = 0x0080;

    /** The header bits that are copied from the query: the opcode, "recursion desired" and "checking disabled". */
    private static final int ECHOED_FLAGS = DnsQuery.OPCODE | 0x0110;

    private static final short PRIORITY = 1;

    /** The refresh, retry and expire times of the SOA record. They are mandatory, although no secondary server reads them. */
    private static final List<Integer> SOA_SECONDS = List.of(3_600, 600, 86_400);

    /** Buffers that are reused for consecutive responses. Each has spare capacity for the record that exceeds the size limit. */
    public record Buffers(ByteBuffer message, ByteBuffer additional) {
        public Buffers() {
            this(ByteBuffer.allocate(2 * MAX_BYTES), ByteBuffer.allocate(MAX_BYTES));
        }
    }

    private final DnsQuery query;
    private final DnsConfig config;
    private final boolean datagram;
    private final int capacity;
    private final ByteBuffer out;
    private final ByteBuffer additional;
    private int answers;
    private int authorities;
    private int additionals;
    private boolean truncated;
    private boolean hasInstance;

    /** Offset of the owner name of the next host record: the queried name, or the target of the last CNAME. */
    private int owner = DnsQuery.HEADER_BYTES;

    public DnsResponseWriter(DnsQuery query, boolean datagram, DnsConfig config, Buffers buffers) {
        this.query = query;
        this.config = config;
        this.datagram = datagram;
        int limit = datagram ? Math.min(query.udpBytes(), config.maxUdpBytes()) : MAX_BYTES;
        this.capacity = limit - (query.hasEdns() ? OPT_BYTES : 0);
        this.out = buffers.message().clear().position(DnsQuery.HEADER_BYTES).put(query.questionSection());
        this.additional = buffers.additional().clear();
    }

    /** Returns a number of records that is certain to exceed the size limit of this response. */
    public int recordLimit() {
        return capacity / MIN_RECORD_BYTES + 1;
    }

    public boolean isTruncated() {
        return truncated;
    }

    public boolean isEmpty() {
        return answers == 0 && !truncated;
    }

    /** Returns true if an upstream response fits the client's size limit. Otherwise marks this response as truncated. */
    public boolean canRelay(byte[] response) {
        truncated = response.length > capacity + (query.hasEdns() ? OPT_BYTES : 0);
        return !truncated;
    }

    /** Adds the next record of a CNAME chain to the answer section. */
    public void addHost(HostRecord record) {
        DnsHost host = record.host();
        answers += add(owner, host.type(), record.ttlSeconds(), () -> {
            if (!host.isAddress()) {
                owner = out.position();
            }
            host.writeTo(out);
        });
    }

    /** Adds the CNAME chain of a host name to the additional section, if all of it fits. */
    public void additional(DnsHost start, List<HostRecord> chain) {
        int before = additional.position();
        DnsName name = DnsName.of(start.text());
        for (HostRecord record : chain) {
            DnsHost host = record.host();
            if (out.position() + additional.position() + 2 * DnsName.MAX_BYTES + MIN_RECORD_BYTES > MAX_BYTES) {
                additional.position(before);
                return;
            }
            name.writeTo(additional);
            body(additional, host.type(), record.ttlSeconds(), () -> host.writeTo(additional));
            name = host.isAddress() ? name : DnsName.of(host.text());
        }
        if (out.position() + additional.position() > capacity) {
            additional.position(before);
        } else {
            additionals += chain.size();
        }
    }

    public void addSrv(SrvTarget target, DnsDomain domain) {
        answers += add(DnsQuery.HEADER_BYTES, DnsRecordType.SRV, ttlSeconds(), () -> {
            out.putShort(PRIORITY).putShort((short) target.weight()).putShort((short) target.port());
            nameWithAddress(target.host(), domain);
        });
    }

    public void addPtr(DnsName target) {
        answers += add(DnsQuery.HEADER_BYTES, DnsRecordType.PTR, ttlSeconds(), () -> target.writeTo(out));
    }

    /** Adds a TXT record, unless the text is too long for any response. A long text is split into several strings. */
    public void addTxt(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        if (bytes.length > MAX_TXT_BYTES) {
            return;
        }
        answers += add(DnsQuery.HEADER_BYTES, DnsRecordType.TXT, ttlSeconds(), () -> {
            int start = 0;
            do {
                int length = Math.min(MAX_STRING_BYTES, bytes.length - start);
                out.put((byte) length).put(bytes, start, length);
                start += length;
            } while (start < bytes.length);
        });
    }

    public void addNs(DnsHost server, DnsDomain domain) {
        answers += add(DnsQuery.HEADER_BYTES, DnsRecordType.NS, ttlSeconds(), () -> nameWithAddress(server, domain));
    }

    /** Adds the SOA record: as the answer if it was queried, or else to the authority section for negative caching (RFC 2308). */
    public void addSoa(DnsHost server, DnsDomain domain, long logIndex) {
        int apex = DnsQuery.HEADER_BYTES + query.name().bytes() - domain.apex().bytes();
        int added = add(apex, DnsRecordType.SOA, ttlSeconds(), () -> {
            domain.nameOf(server).writeTo(out);
            domain.apex().child("hostmaster").writeTo(out);
            out.putInt((int) logIndex);
            SOA_SECONDS.forEach(out::putInt);
            out.putInt(ttlSeconds());
        });
        if (apex == DnsQuery.HEADER_BYTES && (query.type() == DnsRecordType.SOA || query.type() == DnsRecordType.ANY)) {
            answers += added;
        } else {
            authorities += added;
        }
    }

    public byte[] finish(DnsResponseCode code, boolean recursionAvailable) {
        out.put(additional.flip());
        if (query.hasEdns()) {
            out.put((byte) 0).putShort(DnsRecordType.OPT.number()).putShort((short) config.maxUdpBytes());
            out.putInt((code.number() >> 4) << 24).putShort((short) 0); // extended RCODE, version 0, no options
            additionals++;
        }
        int flags = DnsQuery.RESPONSE
                | (query.flags() & ECHOED_FLAGS)
                | (code.isAuthoritative() ? AUTHORITATIVE : 0)
                | (truncated && datagram && (config.enableTruncate() || !hasInstance) ? TRUNCATED : 0)
                | (recursionAvailable ? RECURSION_AVAILABLE : 0)
                | (code.number() & 0xF);
        out.flip().putShort(query.id()).putShort((short) flags);
        out.putShort((short) (query.questionSection().hasRemaining() ? 1 : 0));
        out.putShort((short) answers).putShort((short) authorities).putShort((short) additionals);
        return Arrays.copyOf(out.array(), out.limit());
    }

    /** Writes the name of a host uncompressed (RFC 2782), and adds its address each time: HAProxy consumes one per SRV record. */
    private void nameWithAddress(DnsHost host, DnsDomain domain) {
        int offset = out.position();
        DnsName name = domain.nameOf(host);
        name.writeTo(out);
        if (host.isAddress()) {
            if (offset <= MAX_POINTER) {
                pointer(additional, offset);
            } else {
                name.writeTo(additional);
            }
            body(additional, host.type(), ttlSeconds(), () -> host.writeTo(additional));
        }
    }

    /** Adds a record whose owner name is at the given offset. Returns 1 if it fits, or else 0. */
    private int add(int ownerOffset, DnsRecordType type, int ttl, Runnable data) {
        if (truncated) {
            return 0;
        }
        int before = out.position();
        int additionalBefore = additional.position();
        pointer(out, ownerOffset);
        body(out, type, ttl, data);
        if (out.position() + additional.position() > capacity) {
            out.position(before);
            additional.position(additionalBefore);
            truncated = true;
            return 0;
        }
        additionals += additional.position() > additionalBefore ? 1 : 0;
        hasInstance |= type == DnsRecordType.A || type == DnsRecordType.AAAA || type == DnsRecordType.SRV;
        return 1;
    }

    private static void body(ByteBuffer to, DnsRecordType type, int ttl, Runnable data) {
        to.putShort(type.number()).putShort(DnsQuery.CLASS_IN).putInt(ttl).putShort((short) 0);
        int dataStart = to.position();
        data.run();
        to.putShort(dataStart - Short.BYTES, (short) (to.position() - dataStart));
    }

    private static void pointer(ByteBuffer to, int offset) {
        to.putShort((short) ((DnsName.POINTER << 8) | offset));
    }

    private int ttlSeconds() {
        return (int) config.ttl().toSeconds();
    }
}
