package io.serviceregistry.cli.command;

import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Fuzz.NoRefusal;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.TypeConversionException;

/** Fuzzes the option converters. Each must parse its input or reject it as a usage error. */
class ArgumentsFuzzTest {
    @Test
    void durations() {
        Fuzz.text(
                getClass(),
                "9999999999d 1h30min5s250ms",
                TypeConversionException.class,
                new DurationConverter()::convert);
    }

    @Test
    void checks() {
        Fuzz.text(getClass(), "db=warning:slow: 3=s", TypeConversionException.class, new CheckConverter()::convert);
    }

    @Test
    void probes() {
        Fuzz.text(
                getClass(),
                "ready=http@admin:/health?a=b",
                TypeConversionException.class,
                new ProbeConverter()::convert);
    }

    @Test
    void endpoints() {
        Fuzz.text(getClass(), "admin=http://a:1/?b=c", NoRefusal.class, new EndpointConverter()::convert);
    }
}
