package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.FlagsProvider;
import com.linecorp.armeria.common.metric.NoopMeterRegistry;
import com.linecorp.armeria.common.util.TlsEngineType;
import com.linecorp.armeria.common.util.TransportType;
import io.micrometer.core.instrument.MeterRegistry;
import io.serviceregistry.internal.PoolSizes;

/** Global settings for Armeria, which loads this class through {@code ServiceLoader}. */
public final class ArmeriaFlags implements FlagsProvider {

    @Override
    public int priority() {
        return 10;
    }

    @Override
    public Integer numCommonWorkers(TransportType transportType) {
        return PoolSizes.perProcessor(2);
    }

    /** By default, every blocking task starts another thread, up to 200. */
    @Override
    public Integer numCommonBlockingTaskThreads() {
        return PoolSizes.maxThreads();
    }

    /** The node terminates TLS itself. Armeria would load BoringSSL at every start. */
    @Override
    public TlsEngineType tlsEngineType() {
        return TlsEngineType.JDK;
    }

    /** The build enforces a single Netty version. Armeria also compares build stamps, which causes false warnings. */
    @Override
    public Boolean warnNettyVersions() {
        return false;
    }

    /** Paths contain instance ids, so most requests would miss these caches, and each miss starts an eviction on another thread. */
    @Override
    public String routeCacheSpec() {
        return "off";
    }

    @Override
    public String routeDecoratorCacheSpec() {
        return "off";
    }

    @Override
    public String parsedPathCacheSpec() {
        return "off";
    }

    /** A delay would stall clients that read to the end of the stream. {@code LingeringCloseHandler} protects the last response instead. */
    @Override
    public Long defaultHttp1ConnectionCloseDelayMillis() {
        return 0L;
    }

    /** A query may name a key or lock such as {@code a/../b}. No parameter is ever used as a file name. */
    @Override
    public Boolean allowDoubleDotsInQueryString() {
        return true;
    }

    /** Disables Armeria's own metrics. The node records HTTP metrics itself, under its own names. */
    @Override
    public MeterRegistry meterRegistry() {
        return NoopMeterRegistry.get();
    }
}
