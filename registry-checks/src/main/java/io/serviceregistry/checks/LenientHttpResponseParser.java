package io.serviceregistry.checks;

import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses one HTTP/1 response incrementally. It accepts everything that Go's HTTP client accepts, because health endpoints are often
 * written by hand and were only ever tested against Consul or Kubernetes.
 *
 * <p>Netty's decoder rejects bare line feeds, malformed header names and conflicting framing headers in order to prevent request
 * smuggling. A probe reads a single response and closes the connection, so that risk does not apply here.
 */
final class LenientHttpResponseParser {
    /** Maximum total size of the status, header and chunk size lines, as in Go's HTTP client. Only one line is buffered at a time. */
    private static final int MAX_LINES_BYTES = 10 << 20;

    /** Maximum buffered length of a line. The rest of a longer line is discarded. */
    private static final int MAX_LINE_BYTES = 16 << 10;

    private static final long UNTIL_CLOSED = Long.MAX_VALUE;
    private static final Pattern STATUS_LINE = Pattern.compile("(?is)HTTP/[0-9]+\\.[0-9]+\\s+([0-9]{3})(?:\\s.*)?");
    private static final Pattern CONTENT_LENGTH = Pattern.compile("\\+?[0-9]{1,18}");
    private static final Pattern CHUNK_SIZE = Pattern.compile("(\\p{XDigit}{1,15})\\s*(?:;.*)?");

    private enum State {
        STATUS,
        HEADERS,
        CHUNK_SIZE,
        CONTENT,
        COMPLETE
    }

    private final boolean headRequest;
    private final Consumer<ByteBuf> body;
    private final StringBuilder line = new StringBuilder();
    private State state = State.STATUS;
    private int linesBytes;
    private int status;
    private String location = "";
    private boolean chunked;
    private long remaining = UNTIL_CLOSED;

    /** {@code body} receives each part of the decoded body, and must not retain it. */
    LenientHttpResponseParser(boolean headRequest, Consumer<ByteBuf> body) {
        this.headRequest = headRequest;
        this.body = body;
    }

    /**
     * Consumes the next bytes. A malformed body completes the response.
     *
     * @throws ProtocolException if the status line or a header is malformed
     */
    void read(ByteBuf bytes) throws ProtocolException {
        while (bytes.isReadable() && state != State.COMPLETE) {
            if (state == State.CONTENT) {
                readContent(bytes);
            } else if (readLine(bytes)) {
                String text = line.toString();
                line.setLength(0);
                switch (state) {
                    case STATUS -> parseStatus(text.strip());
                    case HEADERS -> parseHeader(text);
                    default -> parseChunkSize(text.strip());
                }
            }
        }
    }

    /** Returns true once the status and all headers of the final response have been read. */
    boolean hasHead() {
        return state != State.STATUS && state != State.HEADERS;
    }

    boolean isComplete() {
        return state == State.COMPLETE;
    }

    int status() {
        return status;
    }

    /** Returns the {@code Location} header with one character per byte, or an empty string if it is absent. */
    String location() {
        return location;
    }

    private boolean readLine(ByteBuf bytes) throws ProtocolException {
        while (bytes.isReadable()) {
            char next = (char) bytes.readUnsignedByte();
            if (++linesBytes > MAX_LINES_BYTES) {
                throw new ProtocolException();
            }
            if (next == '\n') {
                return true;
            }
            if (next != '\r' && line.length() < MAX_LINE_BYTES) {
                line.append(next);
            }
        }
        return false;
    }

    private void parseStatus(String text) throws ProtocolException {
        if (text.isEmpty()) {
            return;
        }
        Matcher parts = STATUS_LINE.matcher(text);
        if (!parts.matches()) {
            throw new ProtocolException();
        }
        status = Integer.parseInt(parts.group(1));
        location = "";
        chunked = false;
        remaining = UNTIL_CLOSED;
        state = State.HEADERS;
    }

    private void parseHeader(String text) throws ProtocolException {
        if (text.isEmpty()) {
            state = stateAfterHeaders();
            return;
        }
        if (Character.isWhitespace(text.charAt(0))) {
            return; // continues a folded header
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new ProtocolException();
        }
        String value = text.substring(colon + 1).strip();
        switch (text.substring(0, colon).toLowerCase(Locale.ROOT)) {
            case "location" -> location = location.isEmpty() ? value : location;
            case "transfer-encoding" ->
                chunked |= value.toLowerCase(Locale.ROOT).endsWith("chunked");
            case "content-length" -> parseContentLength(value);
            default -> {}
        }
    }

    private void parseContentLength(String value) throws ProtocolException {
        if (value.isEmpty()) {
            return;
        }
        if (!CONTENT_LENGTH.matcher(value).matches()
                || (remaining != UNTIL_CLOSED && remaining != Long.parseLong(value))) {
            throw new ProtocolException();
        }
        remaining = Long.parseLong(value);
    }

    private State stateAfterHeaders() {
        if (status / 100 == 1 && status != 101) {
            return State.STATUS; // an interim response
        }
        if (headRequest || status == 101 || status == 204 || status == 304) {
            return State.COMPLETE;
        }
        if (chunked) {
            return State.CHUNK_SIZE;
        }
        return remaining == 0 ? State.COMPLETE : State.CONTENT;
    }

    private void parseChunkSize(String text) {
        if (text.isEmpty()) {
            return; // ends the previous chunk
        }
        Matcher size = CHUNK_SIZE.matcher(text);
        remaining = size.matches() ? Long.parseLong(size.group(1), 16) : 0;
        state = remaining == 0 ? State.COMPLETE : State.CONTENT;
    }

    private void readContent(ByteBuf bytes) {
        int length = (int) Math.min(remaining, bytes.readableBytes());
        body.accept(bytes.readSlice(length));
        remaining -= length;
        if (remaining == 0) {
            state = chunked ? State.CHUNK_SIZE : State.COMPLETE;
        }
    }
}
