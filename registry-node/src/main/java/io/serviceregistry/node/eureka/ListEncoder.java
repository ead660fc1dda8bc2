package io.serviceregistry.node.eureka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/**
 * Encodes Eureka's instance lists in compressed chunks, and caches the chunks. Chunk boundaries are content-defined: they depend on the
 * hash of an instance's name, not on its position. So a change re-encodes one chunk, and similar lists share most chunks, such as the full
 * list and the delta, or the lists of callers with different permissions.
 *
 * <p>The full list is first divided in the same way into sections of whole applications. A section in which no service has changed is
 * reused without reading its instances.
 */
final class ListEncoder {
    /** Base-2 logarithm of the average chunk size: 64 instances or 50 KB, which exceeds the deflate window. */
    private static final int RUN_BITS = 6;

    /** Base-2 logarithm of the average section size. With about 256 instances, sections of small applications cut few chunks short. */
    private static final int SECTION_BITS = 8;

    private static final int MAX_RUN = 256;
    private static final int BYTES_OF_A_VERSION = 48;

    /** The multiplier of Fibonacci hashing, which spreads the hash codes of sequentially numbered names. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private record Run(Format format, String previousApp, List<Listed.Version> instances) {}

    /** The cache key of a section of the full list. It has no revisions, so a new version of a section replaces the previous one. */
    private record SectionKey(Format format, String previousApp, String lastApp, int applications) {}

    private record Section(List<Application.Version> versions, List<Deflated> runs) {}

    private final Kept<Run, Deflated> runs;
    private final Kept<SectionKey, Section> sections;

    ListEncoder(long maxBytes) {
        this.runs = new Kept<>(maxBytes / 2);
        this.sections = new Kept<>(maxBytes / 2);
    }

    /** Returns the compressed chunks of a response, or an empty list if the requested application or instance does not exist. */
    List<Deflated> encode(Question.Kind kind, Question.Found found, Format format) {
        Collection<Listed> instances = found.instances();
        return switch (kind) {
            case INSTANCE ->
                instances.stream()
                        .limit(1)
                        .map(one -> new Deflated(
                                format.openSingle("instance") + format.instance(one) + format.closeSingle()))
                        .toList();
            case APP ->
                instances.isEmpty()
                        ? List.of()
                        : enclose(
                                format.openSingle("application"),
                                runs("", instances, format),
                                format.closeSingle(),
                                format);
            case ALL -> list(found, sections(found.applications(), format), format);
            case DELTA, VIP, SECURE_VIP -> list(found, runs("", instances, format), format);
        };
    }

    private static List<Deflated> list(Question.Found found, List<Deflated> runs, Format format) {
        return enclose(format.openList(found.revision(), found.hash()), runs, format.closeList(), format);
    }

    private static List<Deflated> enclose(String open, List<Deflated> runs, String close, Format format) {
        List<Deflated> parts = new ArrayList<>(runs.size() + 2);
        parts.add(new Deflated(open));
        parts.addAll(runs);
        parts.add(new Deflated(runs.isEmpty() ? close : format.closeApp() + close));
        return parts;
    }

    private List<Deflated> sections(List<Question.Sized> applications, Format format) {
        List<Deflated> parts = new ArrayList<>();
        List<Application> section = new ArrayList<>();
        String previousApp = "";
        for (Iterator<Question.Sized> rest = applications.iterator(); rest.hasNext(); ) {
            Question.Sized next = rest.next();
            section.add(next.application());
            if (!rest.hasNext() || section.size() == MAX_RUN || endsASection(next)) {
                parts.addAll(section(previousApp, section, format));
                previousApp = next.application().name();
                section.clear();
            }
        }
        return parts;
    }

    /**
     * Returns true if a section ends after this application. The probability grows with its size, so that small applications are compressed
     * together.
     */
    private static boolean endsASection(Question.Sized app) {
        return (app.application().name().hashCode() * GOLDEN_RATIO) >>> (Integer.SIZE - SECTION_BITS) < app.size();
    }

    private List<Deflated> section(String previousApp, List<Application> applications, Format format) {
        SectionKey key = new SectionKey(
                format, previousApp, applications.get(applications.size() - 1).name(), applications.size());
        List<Application.Version> versions = new ArrayList<>();
        boolean cacheable = true;
        for (Application app : applications) {
            versions.addAll(app.versions());
            cacheable &= app.isCacheable();
        }
        Section cached = cacheable ? sections.find(key).orElse(null) : null;
        if (cached != null && cached.versions().equals(versions)) {
            return cached.runs();
        }
        List<Deflated> parts = runs(
                previousApp,
                applications.stream().flatMap(app -> app.instances().stream()).toList(),
                format);
        if (cacheable) {
            long bytes = parts.stream().mapToLong(Deflated::bytes).sum() + (long) BYTES_OF_A_VERSION * versions.size();
            sections.put(key, new Section(versions, parts), bytes);
        }
        return parts;
    }

    /** Encodes instances as chunks. {@code afterApp} is the application that precedes them in the response, or empty. */
    private List<Deflated> runs(String afterApp, Collection<Listed> instances, Format format) {
        List<Deflated> parts = new ArrayList<>();
        List<Listed> run = new ArrayList<>();
        String previousApp = afterApp;
        for (Iterator<Listed> rest = instances.iterator(); rest.hasNext(); ) {
            Listed next = rest.next();
            run.add(next);
            if (!rest.hasNext() || run.size() == MAX_RUN || endsARun(next.name())) {
                parts.add(run(previousApp, run, format));
                previousApp = next.name().app();
                run.clear();
            }
        }
        return parts;
    }

    private static boolean endsARun(Listed.Name name) {
        return Integer.numberOfLeadingZeros(name.hashCode() * GOLDEN_RATIO) >= RUN_BITS;
    }

    private Deflated run(String previousApp, List<Listed> instances, Format format) {
        Run run = new Run(
                format, previousApp, instances.stream().map(Listed::version).toList());
        return runs.find(run).orElseGet(() -> {
            StringBuilder text = new StringBuilder();
            String previous = previousApp;
            for (Listed listed : instances) {
                text.append(format.between(previous, listed.name().app())).append(format.instance(listed));
                previous = listed.name().app();
            }
            Deflated made = new Deflated(text.toString());
            runs.put(run, made, made.bytes() + (long) BYTES_OF_A_VERSION * instances.size());
            return made;
        });
    }
}
