package io.serviceregistry.node.fault;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats a fatal error and its causes as one line for the operator. */
public final class FaultReport {
    private static final int MAX_CAUSES = 4;

    private FaultReport() {}

    /** Returns the message followed by up to four causes, with all line breaks replaced by spaces. */
    public static String line(String what, @Nullable Throwable cause) {
        List<String> parts = new ArrayList<>(List.of(what));
        for (Throwable each = cause; each != null && parts.size() <= MAX_CAUSES; each = each.getCause()) {
            String said = String.valueOf(each);
            // A wrapping exception often repeats its cause in its own message.
            if (!parts.get(parts.size() - 1).endsWith(said)) {
                parts.add(said);
            }
        }
        return String.join(": ", parts).replaceAll("\\s+", " ");
    }
}
