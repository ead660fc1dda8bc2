package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.protocol.eureka.EurekaQuery.SizedApplication;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.http.DeflatedChunk;
import io.serviceregistry.node.time.CacheSweeper;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Encodes Eureka's instance lists in compressed chunks, and caches the chunks. Chunk boundaries are content-defined: they depend on the
 * hash of an instance's name, not on its position. So a change re-encodes one chunk, and similar lists share most chunks, such as the full
 * list and the delta, or the lists of callers with different permissions.
 *
 * <p>The full list is first divided in the same way into sections of whole applications. A section in which no service has changed is
 * reused without reading its instances. Its chunks then expire, so the first change after several minutes encodes the whole section.
 */
final class EurekaListEncoder {
    /** Base-2 logarithm of the average chunk size: 64 instances or 50 KB, which exceeds the deflate window. */
    private static final int CHUNK_BITS = 6;

    /** Base-2 logarithm of the average section size. With about 256 instances, sections of small applications cut few chunks short. */
    private static final int SECTION_BITS = 8;

    /** Longer than the default, because only one form of the full list is prepared in the background. The entries retain no views. */
    private static final Duration MAX_IDLE = Duration.ofMinutes(5);

    private static final int MAX_CHUNK_SIZE = 256;
    private static final int VERSION_BYTES = 48;

    /** The multiplier of Fibonacci hashing, which spreads the hash codes of sequentially numbered names. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** Differs from the name of every application, so that the next instance starts a new one. */
    private static final String ANOTHER_APP = "/";

    private record ChunkKey(EurekaResponseFormat format, String previousApp, List<EurekaListEntry.Version> instances) {}

    /** The cache key of a section of the full list. It has no revisions, so a new version of a section replaces the previous one. */
    private record SectionKey(
            EurekaResponseFormat format, String previousApp, String lastApp, int applications, Set<String> regions) {}

    private record Section(List<EurekaApplication.ServiceVersion> versions, List<DeflatedChunk> chunks) {
        long bytes() {
            return chunks.stream().mapToLong(DeflatedChunk::bytes).sum() + (long) VERSION_BYTES * versions.size();
        }
    }

    private final BoundedCache<ChunkKey, DeflatedChunk> chunks;
    private final BoundedCache<SectionKey, Section> sections;
    private final long maxBytesPerCache;

    EurekaListEncoder(long maxBytes) {
        this.maxBytesPerCache = maxBytes / 2;
        this.chunks = BoundedCache.expiring(
                CacheSweeper.SHARED,
                MAX_IDLE,
                maxBytesPerCache,
                (key, chunk) ->
                        chunk.bytes() + (long) VERSION_BYTES * key.instances().size());
        this.sections = BoundedCache.expiring(
                CacheSweeper.SHARED, MAX_IDLE, maxBytesPerCache, (key, section) -> section.bytes());
    }

    /** Returns true if a full list of this compressed size fits into the cache. */
    boolean canCache(long bytes) {
        return bytes <= maxBytesPerCache;
    }

    /** Returns the compressed chunks of a response, or an empty list if the requested application or instance does not exist. */
    List<DeflatedChunk> encode(EurekaQuery.Kind kind, EurekaQuery.Result result, EurekaResponseFormat format) {
        Collection<EurekaListEntry> instances = result.instances();
        return switch (kind) {
            case INSTANCE ->
                instances.stream()
                        .limit(1)
                        .map(one -> new DeflatedChunk(
                                format.openSingle("instance") + format.instance(one) + format.closeSingle()))
                        .toList();
            case APP ->
                result.applications().isEmpty()
                        ? List.of()
                        : application(sections(result.applications(), format), format);
            case ALL -> list(result, sections(result.applications(), format), format);
            case DELTA -> list(result, chunksByRegion(instances, format), format);
            case VIP, SECURE_VIP -> list(result, chunks("", instances, format), format);
        };
    }

    /**
     * Encodes a delta with separate applications for each region, whereas the full list must have one application per name. If an
     * application is new to a region, the Netflix client adds it to that region with all the instances that it has in the delta.
     */
    private List<DeflatedChunk> chunksByRegion(Collection<EurekaListEntry> instances, EurekaResponseFormat format) {
        List<DeflatedChunk> parts = new ArrayList<>();
        instances.stream()
                .collect(Collectors.groupingBy(EurekaListEntry::region, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(region -> parts.addAll(chunks(parts.isEmpty() ? "" : ANOTHER_APP, region, format)));
        return parts;
    }

    private static List<DeflatedChunk> application(List<DeflatedChunk> chunks, EurekaResponseFormat format) {
        return enclose(format.openSingle("application"), chunks, format.closeSingle(), format);
    }

    private static List<DeflatedChunk> list(
            EurekaQuery.Result result, List<DeflatedChunk> chunks, EurekaResponseFormat format) {
        return enclose(format.openList(result.revision(), result.hash()), chunks, format.closeList(), format);
    }

    private static List<DeflatedChunk> enclose(
            String open, List<DeflatedChunk> chunks, String close, EurekaResponseFormat format) {
        List<DeflatedChunk> parts = new ArrayList<>(chunks.size() + 2);
        parts.add(new DeflatedChunk(open));
        parts.addAll(chunks);
        parts.add(new DeflatedChunk(chunks.isEmpty() ? close : format.closeApp() + close));
        return parts;
    }

    private List<DeflatedChunk> sections(List<SizedApplication> applications, EurekaResponseFormat format) {
        List<DeflatedChunk> parts = new ArrayList<>();
        List<EurekaApplication> section = new ArrayList<>();
        String previousApp = "";
        for (Iterator<SizedApplication> rest = applications.iterator(); rest.hasNext(); ) {
            SizedApplication next = rest.next();
            section.add(next.application());
            if (!rest.hasNext() || section.size() == MAX_CHUNK_SIZE || endsSection(next)) {
                parts.addAll(section(previousApp, section, format));
                previousApp = next.application().name();
                section.clear();
            }
        }
        return parts;
    }

    /** Returns true if a section ends after this application. That is unlikely after a small one, so those are compressed together. */
    private static boolean endsSection(SizedApplication app) {
        return (app.application().name().hashCode() * GOLDEN_RATIO) >>> (Integer.SIZE - SECTION_BITS) < app.size();
    }

    private List<DeflatedChunk> section(
            String previousApp, List<EurekaApplication> applications, EurekaResponseFormat format) {
        SectionKey key = new SectionKey(
                format,
                previousApp,
                applications.get(applications.size() - 1).name(),
                applications.size(),
                applications.stream().map(app -> app.region().name()).collect(Collectors.toSet()));
        List<EurekaApplication.ServiceVersion> versions = new ArrayList<>();

        for (EurekaApplication app : applications) {
            versions.addAll(app.versions());
        }
        Supplier<Section> encode = () -> {
            var instances = applications.stream().flatMap(app -> app.instances().stream());
            return new Section(versions, chunks(previousApp, instances.toList(), format));
        };
        return sections.getVersion(key, versions, encode).chunks();
    }

    /** Encodes instances as chunks. {@code afterApp} is the application that precedes them in the response, or empty. */
    private List<DeflatedChunk> chunks(
            String afterApp, Collection<EurekaListEntry> instances, EurekaResponseFormat format) {
        List<DeflatedChunk> parts = new ArrayList<>();
        List<EurekaListEntry> chunk = new ArrayList<>();
        String previousApp = afterApp;
        for (Iterator<EurekaListEntry> rest = instances.iterator(); rest.hasNext(); ) {
            EurekaListEntry next = rest.next();
            chunk.add(next);
            if (!rest.hasNext() || chunk.size() == MAX_CHUNK_SIZE || endsChunk(next.name())) {
                parts.add(chunk(previousApp, chunk, format));
                previousApp = next.name().app();
                chunk.clear();
            }
        }
        return parts;
    }

    private static boolean endsChunk(EurekaListEntry.Name name) {
        return Integer.numberOfLeadingZeros(name.hashCode() * GOLDEN_RATIO) >= CHUNK_BITS;
    }

    private DeflatedChunk chunk(String previousApp, List<EurekaListEntry> instances, EurekaResponseFormat format) {
        ChunkKey chunk = new ChunkKey(
                format,
                previousApp,
                instances.stream().map(EurekaListEntry::version).toList());
        return chunks.get(chunk, any -> true, () -> {
            StringBuilder text = new StringBuilder();
            String previous = previousApp;
            for (EurekaListEntry listed : instances) {
                text.append(format.separator(previous, listed.name().app())).append(format.instance(listed));
                previous = listed.name().app();
            }
            return new DeflatedChunk(text.toString());
        });
    }
}
