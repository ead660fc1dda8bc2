package io.serviceregistry.node.metrics;

/** The current values of all metrics, encoded for a scraper. */
public record ScrapeResponse(Format format, byte[] body) {
    public enum Format {
        /** The Prometheus text format, which every scraper supports. */
        TEXT("text/plain; version=0.0.4; charset=utf-8"),
        /** The OpenMetrics format, which Prometheus prefers. */
        OPEN_METRICS("application/openmetrics-text; version=1.0.0; charset=utf-8");

        private static final String OPEN_METRICS_TYPE = "application/openmetrics-text";

        private final String contentType;

        Format(String contentType) {
            this.contentType = contentType;
        }

        public String contentType() {
            return contentType;
        }

        /** Returns the format that an {@code Accept} header prefers, or the text format if the header names no supported format. */
        public static Format preferred(String accept) {
            double openMetrics = 0;
            double text = 0;
            for (String range : accept.split(",", -1)) {
                String type = range.split(";", -1)[0].strip();
                if (type.equalsIgnoreCase(OPEN_METRICS_TYPE)) {
                    openMetrics = Math.max(openMetrics, quality(range));
                } else if (type.equalsIgnoreCase("text/plain") || type.equals("text/*") || type.equals("*/*")) {
                    text = Math.max(text, quality(range));
                }
            }
            return openMetrics > 0 && openMetrics >= text ? OPEN_METRICS : TEXT;
        }

        private static double quality(String range) {
            for (String parameter : range.split(";", -1)) {
                String stripped = parameter.strip();
                if (stripped.startsWith("q=")) {
                    try {
                        return Double.parseDouble(stripped.substring(2));
                    } catch (NumberFormatException e) {
                        return 0;
                    }
                }
            }
            return 1;
        }
    }
}
