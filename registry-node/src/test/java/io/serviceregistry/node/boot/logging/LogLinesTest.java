package io.serviceregistry.node.boot.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.spi.FilterReply;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.config.NodeConfigLoader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that both log formats write each event as one line of printable characters, for any client input. */
class LogLinesTest {
    /** Line breaks, terminal escapes, bidirectional text controls, and an invisible tag character. */
    private static final int[] NON_PRINTABLE = {
        '\r', '\n', 0, 0x1B, 0x7F, 0x85, 0x9B, 0x2028, 0x2029, 0x202E, 0x2066, 0xE0041
    };

    private static final String SENT =
            "Zürich \"$1\\" + new String(NON_PRINTABLE, 0, NON_PRINTABLE.length) + "ERROR forged";

    private static final String CONFIG = """
            cluster: {id: c, members: [{id: n1, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}]}
            node: {id: n1, data-dir: data}
            log:
              format:\s""";

    @Test
    void textHasTimeLevelThreadLoggerAndMessage() throws Exception {
        assertThat(line("text")).containsPattern("^\\d{4}-[-\\d]{5}T[:\\d]{8}\\.\\d{3}\\S+ WARN  \\[.+] ROOT: of Z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "json"})
    void anEventIsOneLine(String format) throws Exception {
        assertThat(line(format)).matches("[ -~ü]+\r?\n").contains("Zürich", "\\r\\n", "LogLinesTest");
    }

    @Test
    void jsonReadsBackAsItWasSent() throws Exception {
        JsonNode event = new ObjectMapper().readTree(line("json"));

        assertThat(event.get("formattedMessage").asText()).isEqualTo("of " + SENT);
        assertThat(event.at("/throwable/cause/message").asText()).isEqualTo(SENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "json"})
    void dropsRatisErrorsAboutAMemberThatIsStopping(String format) throws Exception {
        Logger root = root(format);
        Logger ratis = root.getLoggerContext().getLogger("org.apache.ratis.server.RaftServer$Division");
        Function<Exception, FilterReply> decision = thrown -> root.getAppender("OUT")
                .getFilterChainDecision(
                        new LoggingEvent("", ratis, Level.ERROR, "Failed appendEntries*", thrown, null));

        assertThat(decision.apply(new ServerNotReadyException("current state is CLOSING")))
                .isEqualTo(FilterReply.DENY);
        assertThat(decision.apply(new IOException("anything else"))).isEqualTo(FilterReply.NEUTRAL);
    }

    private static Logger root(String format) throws Exception {
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        LoggingConfigurator.configure(
                context, NodeConfigLoader.parse(CONFIG + format, Map.of()).log());
        return context.getLogger("ROOT");
    }

    private static String line(String format) throws Exception {
        Logger root = root(format);
        ILoggingEvent event = new LoggingEvent(
                "", root, Level.WARN, "of {}", new IOException(SENT, new IOException(SENT)), new Object[] {SENT});
        return new String(
                ((OutputStreamAppender<ILoggingEvent>) root.getAppender("OUT"))
                        .getEncoder()
                        .encode(event),
                StandardCharsets.UTF_8);
    }
}
