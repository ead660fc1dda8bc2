package io.serviceregistry.node.metrics;

import java.util.StringJoiner;

/** The series of a gauge in one scrape. They are not registered, so no other scraper can see them. Not thread-safe. */
public final class GaugeSeries {
    private final MetricDefinition metric;
    private final StringBuilder samples = new StringBuilder();

    public GaugeSeries(MetricDefinition metric) {
        this.metric = metric;
    }

    /** Adds a series. {@code tags} are alternating names and values. */
    public void add(long value, String... tags) {
        StringJoiner labels = new StringJoiner(",", "{", "} ").setEmptyValue(" ");
        for (int i = 0; i < tags.length; i += 2) {
            String escaped =
                    tags[i + 1].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            labels.add(tags[i] + "=\"" + escaped + "\"");
        }
        samples.append(metric.exposedName()).append(labels).append(value).append('\n');
    }

    /** Returns the gauge in the syntax that the Prometheus text format and OpenMetrics share. */
    String text() {
        String name = metric.exposedName();
        return samples.isEmpty()
                ? ""
                : "# HELP " + name + " " + metric.description() + "\n# TYPE " + name + " gauge\n" + samples;
    }
}
