package io.serviceregistry.node.fault;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Formats a fatal error and its causes as one line for the operator. */
public final class FaultMessage {
    private static final int MAX_CAUSES = 4;

    private FaultMessage() {}

    /** Returns the message followed by up to four causes, with all line breaks replaced by spaces. */
    public static String format(String message, @Nullable Throwable cause) {
        List<String> parts = new ArrayList<>(List.of(message));
        for (Throwable each = cause; each != null && parts.size() <= MAX_CAUSES; each = each.getCause()) {
            String text = String.valueOf(each);
            // A wrapping exception often repeats its cause in its own message.
            if (!parts.get(parts.size() - 1).endsWith(text)) {
                parts.add(text);
            }
        }
        return String.join(": ", parts).replaceAll("\\s+", " ");
    }
}
