package io.serviceregistry.cli;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.netty.buffer.ByteBufAllocator;
import io.serviceregistry.client.internal.DependencyCheck;
import io.serviceregistry.proto.v1.Types;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ProxySelector;
import java.nio.channels.SocketChannel;
import java.text.DecimalFormatSymbols;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** Initializes the libraries that a call to a node needs, on another thread, while picocli inspects the command. */
final class LibraryPreloader {
    /** gRPC's logger. A field, because a logger that is garbage-collected loses its level. */
    private static @Nullable Logger grpcLogger;

    private final CompletableFuture<Void> done =
            CompletableFuture.runAsync(this::preload, LibraryPreloader::startThread);
    private volatile boolean finishing;

    private LibraryPreloader() {}

    static LibraryPreloader start() {
        DependencyCheck.skip();
        return new LibraryPreloader();
    }

    /** Skips the remaining steps, and waits for the current one. Two threads that initialize the same library could deadlock. */
    void finish() {
        finishing = true;
        done.join();
    }

    private static void startThread(Runnable libraries) {
        Thread.ofPlatform().name("preloader").daemon().start(() -> {
            libraries.run();
            preloadJdk();
        });
    }

    /** Initializes what a connection needs of the JDK. This is safe while the command runs. */
    private static void preloadJdk() {
        var unusedAddress = InetAddress.getLoopbackAddress();
        var unusedProxies = ProxySelector.getDefault();
        try (SocketChannel socket = SocketChannel.open()) {
            var unusedOptions = socket.supportedOptions();
        } catch (IOException e) {
            // The command reports this if it needs a socket.
        }
    }

    private void preload() {
        grpcLogger = Logger.getLogger("io.grpc");
        grpcLogger.setLevel(Level.OFF); // commands report failures themselves
        Iterator<Runnable> steps = List.<Runnable>of(
                        () -> ByteBufAllocator.DEFAULT.isDirectBufferPooled(),
                        NameResolverRegistry::getDefaultRegistry,
                        LoadBalancerRegistry::getDefaultRegistry,
                        () -> DecimalFormatSymbols.getInstance(Locale.ROOT), // gRPC and Protobuf format numbers
                        Types::getDescriptor)
                .iterator();
        while (!finishing && steps.hasNext()) {
            steps.next().run();
        }
    }
}
