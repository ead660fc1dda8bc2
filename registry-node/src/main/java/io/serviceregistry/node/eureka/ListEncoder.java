package io.serviceregistry.node.eureka;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;

/**
 * Encodes answers in runs of instances, and keeps the runs. A run ends where the name of an instance says so, whatever stands before it.
 * So a change costs one run, and lists that have most in common share most runs: full and delta, or those of callers with different rights.
 */
final class ListEncoder {
    /** Runs have 64 instances on average: 50 KB, more than deflate looks back. */
    private static final int RUN_BITS = 6;

    private static final int MAX_RUN = 256;
    private static final int BYTES_OF_A_VERSION = 48;

    /** Spreads the hashes of names that count up. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private record Run(Format format, String previousApp, List<Listed.Version> instances) {}

    private final Kept<Run, Deflated> runs;

    ListEncoder(long maxBytes) {
        this.runs = new Kept<>(maxBytes);
    }

    /** The parts of an answer; none when the one application or instance is not there. */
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
                        : apps(format.openSingle("application"), instances, format.closeSingle(), format);
            case ALL, DELTA, VIP, SECURE_VIP ->
                apps(format.openList(found.revision(), found.hash()), instances, format.closeList(), format);
        };
    }

    private List<Deflated> apps(String open, Collection<Listed> instances, String close, Format format) {
        List<Deflated> parts = new ArrayList<>(List.of(new Deflated(open)));
        List<Listed> run = new ArrayList<>();
        String previousApp = "";
        for (Iterator<Listed> rest = instances.iterator(); rest.hasNext(); ) {
            Listed next = rest.next();
            run.add(next);
            if (!rest.hasNext() || run.size() == MAX_RUN || endsARun(next.name())) {
                parts.add(run(previousApp, run, format));
                previousApp = next.name().app();
                run.clear();
            }
        }
        parts.add(new Deflated(instances.isEmpty() ? close : format.closeApp() + close));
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
