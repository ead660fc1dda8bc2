package io.serviceregistry.cli.output;

import java.io.FileDescriptor;
import java.io.IOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import jdk.nio.Channels;
import jdk.nio.Channels.SelectableChannelCloser;

/**
 * The pipe that is the standard output of this process. Detects that its reader has exited without writing to it, because a watch may have
 * nothing to print for days. Lives as long as the process.
 */
final class OutputPipe {
    private static final Path STANDARD_OUTPUT = Path.of("/dev/fd/1");

    // S_IFMT and S_IFIFO of stat(2).
    private static final int TYPE_MASK = 0xF000;
    private static final int TYPE_PIPE = 0x1000;

    private static final SelectableChannelCloser LEAVE_OPEN = new SelectableChannelCloser() {
        @Override
        public void implCloseChannel(SelectableChannel channel) {}

        @Override
        public void implReleaseChannel(SelectableChannel channel) {}
    };

    private final Selector selector;

    private OutputPipe(Selector selector) {
        this.selector = selector;
    }

    /** Returns the pipe, or empty if standard output is not the write end of one. No thread may print during this call. */
    static Optional<OutputPipe> find() {
        try {
            if (((int) Files.getAttribute(STANDARD_OUTPUT, "unix:mode") & TYPE_MASK) != TYPE_PIPE
                    || Files.getPosixFilePermissions(STANDARD_OUTPUT, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_READ)) {
                return Optional.empty();
            }
            Selector selector = Selector.open();
            channel().configureBlocking(false).register(selector, SelectionKey.OP_READ);
            // Writes must block again. A registered channel does not allow that, but a second one does.
            channel().configureBlocking(false).configureBlocking(true);
            return Optional.of(new OutputPipe(selector));
        } catch (IOException | UnsupportedOperationException e) {
            return Optional.empty(); // the next write then detects the missing reader
        }
    }

    /** Returns true if the last reader has closed the pipe. That error is the only event that makes a write end ready for reading. */
    boolean isBroken() throws IOException {
        return selector.selectNow(key -> {}) > 0;
    }

    private static SelectableChannel channel() {
        return Channels.readWriteSelectableChannel(FileDescriptor.out, LEAVE_OPEN);
    }
}
