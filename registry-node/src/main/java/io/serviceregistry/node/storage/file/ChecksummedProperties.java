package io.serviceregistry.node.storage.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.internal.file.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/**
 * Reads and writes properties files whose first line is a comment with the CRC-32C of the rest. Readers without checksum support, such as
 * Ratis and older releases, ignore that line.
 */
public final class ChecksummedProperties {
    private static final String PREFIX = "#crc32c ";
    private static final int HEADER_BYTES = PREFIX.length() + 2 * Integer.BYTES + 1;

    private ChecksummedProperties() {}

    /** Returns the properties, or empty if the file is missing, has no checksum, or does not match its checksum. */
    public static Optional<Properties> read(Path file) throws IOException {
        return readBytes(file).filter(ChecksummedProperties::isIntact).flatMap(ChecksummedProperties::parse);
    }

    /**
     * Atomically replaces each of the given files, which must be in one directory, with the same content. After a power failure each has
     * its old or its new content, and on return all have the new one. Only the owner may read them.
     */
    public static void write(Properties properties, String comment, Path... files) throws IOException {
        byte[] content = encode(properties, comment);
        for (Path file : files) {
            writeDurably(temporary(file), content);
        }
        for (Path file : files) {
            Files.move(temporary(file), file, StandardCopyOption.ATOMIC_MOVE);
        }
        DurableFiles.fsyncParent(files[0]);
    }

    static Optional<byte[]> readBytes(Path file) throws IOException {
        try {
            return Optional.of(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    static boolean hasChecksum(byte[] content) {
        return new String(content, ISO_8859_1).startsWith(PREFIX);
    }

    /** Parses UTF-8 properties without verifying the checksum. Returns empty if the content is malformed. */
    static Optional<Properties> parse(byte[] content) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(content)).toString()));
            return Optional.of(properties);
            // the latter is thrown for an incomplete escape
        } catch (CharacterCodingException | IllegalArgumentException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new IllegalStateException("a string cannot be read", e);
        }
    }

    private static boolean isIntact(byte[] content) {
        return content.length >= HEADER_BYTES
                && new String(content, 0, HEADER_BYTES, ISO_8859_1).equals(header(content, HEADER_BYTES));
    }

    static byte[] encode(Properties properties, String comment) throws IOException {
        StringWriter stored = new StringWriter();
        properties.store(stored, null);
        // Omit the date comment that store() adds: RedundantFile uses it to recognize files of older releases.
        String body = stored.toString()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .sorted()
                .collect(Collectors.joining("\n", "#" + comment + "\n", "\n"));
        return (header(body.getBytes(UTF_8), 0) + body).getBytes(UTF_8);
    }

    private static String header(byte[] bytes, int from) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, from, bytes.length - from);
        return PREFIX + HexFormat.of().toHexDigits((int) checksum.getValue()) + '\n';
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + ".tmp");
    }

    private static void writeDurably(Path file, byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix") && Files.isRegularFile(file)) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }
}
