package io.serviceregistry.cli.command.option;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

/** Fuzzes the option converters. Each must parse its input or reject it as a usage error. */
class ArgumentsFuzzTest {
    @Test
    void durations() {
        ParserFuzzer.text(
                getClass(),
                "9999999999d 1h30min5s250ms",
                TypeConversionException.class,
                new DurationConverter()::convert);
    }

    @Test
    void checks() {
        ParserFuzzer.text(
                getClass(),
                "db=warning:slow: 3=s",
                TypeConversionException.class,
                new CheckResultOptionParser()::convert);
    }

    @Test
    void probes() {
        ParserFuzzer.text(
                getClass(),
                "ready=http@admin:/health?a=b",
                TypeConversionException.class,
                new ProbeOptionParser()::convert);
    }

    @Test
    void endpoints() {
        ParserFuzzer.text(getClass(), "admin=http://a:1/?b=c", NeverThrown.class, new EndpointOptionParser()::convert);
    }
}
