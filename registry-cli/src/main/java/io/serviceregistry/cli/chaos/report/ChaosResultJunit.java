package io.serviceregistry.cli.chaos.report;

import io.serviceregistry.cli.chaos.application.ApplicationReport;
import io.serviceregistry.cli.chaos.application.ApplicationVerdict;
import io.serviceregistry.cli.chaos.application.ChaosRemedy;
import io.serviceregistry.cli.chaos.application.FaultOutcome;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/**
 * Renders the result of a chaos run as JUnit XML, with one test case for each fault. A skipped kind, a violated guarantee, a failed
 * baseline and an incomplete run each add a case, so that a CI system never shows such a run as a plain success.
 */
final class ChaosResultJunit {
    private static final Pattern INVALID_IN_XML =
            Pattern.compile("[^\\t\\n\\x20-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]");

    /** The result of a case. All but the first are the names of elements. */
    private enum Status {
        PASSED,
        FAILURE,
        ERROR,
        SKIPPED
    }

    private record Case(String name, long millis, Status status, String message, String details) {
        Case(String name, Status status, String message) {
            this(name, 0, status, message, message);
        }
    }

    private ChaosResultJunit() {}

    /** Renders a result that has a report of the application. */
    static String render(ChaosResult result) throws IOException {
        ApplicationReport report = Objects.requireNonNull(result.application());
        List<Case> cases = cases(result, report);
        StringWriter text = new StringWriter();
        try {
            XMLStreamWriter xml = XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text);
            xml.writeStartDocument("UTF-8", "1.0");
            start(xml, "testsuites");
            start(xml, "testsuite");
            xml.writeAttribute("name", "registryctl chaos");
            xml.writeAttribute("tests", Integer.toString(cases.size()));
            xml.writeAttribute("failures", count(cases, Status.FAILURE));
            xml.writeAttribute("errors", count(cases, Status.ERROR));
            xml.writeAttribute("skipped", count(cases, Status.SKIPPED));
            xml.writeAttribute("time", seconds(report.endMillis() - report.startMillis()));
            for (Case each : cases) {
                write(xml, each);
            }
            start(xml, "system-out");
            for (String gap : report.gaps().describe()) {
                xml.writeCharacters(valid("Not covered: " + gap + '\n'));
            }
            xml.writeCharacters(valid("To repeat this run: " + result.repeatCommand()));
            xml.writeEndDocument();
            xml.close();
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
        return text + "\n";
    }

    private static List<Case> cases(ChaosResult result, ApplicationReport report) {
        List<Case> cases = new ArrayList<>();
        for (FaultOutcome outcome : report.faults()) {
            // A violation ends the run, so it concerns only the last fault.
            cases.add(caseOf(
                    outcome,
                    !result.registry().isClean()
                            && cases.size() == report.faults().size() - 1));
        }
        result.registry()
                .skipped()
                .forEach(reason -> cases.add(new Case(reason.split(":", 2)[0], Status.SKIPPED, reason)));
        if (!result.registry().isClean()) {
            cases.add(new Case(
                    "guarantees of the registry",
                    Status.FAILURE,
                    String.join("\n", result.registry().violations())));
        }
        if (result.baselineFailed()) {
            cases.add(new Case("baseline", Status.ERROR, report.summary()));
        }
        if (!result.isComplete()) {
            cases.add(new Case("incomplete run", Status.ERROR, "The run was interrupted, or is still in progress."));
        }
        return cases;
    }

    private static Case caseOf(FaultOutcome outcome, boolean registryFailed) {
        String name = outcome.fault().number() + ": " + outcome.fault().description();
        long millis = outcome.endMillis() - outcome.startMillis();
        ChaosRemedy remedy = outcome.findRemedy().orElse(null);
        if (remedy == null) {
            return registryFailed && outcome.verdict() == ApplicationVerdict.NOT_JUDGED
                    ? new Case(name, millis, Status.SKIPPED, "The registry violated a guarantee.", "")
                    : new Case(name, millis, Status.PASSED, "", "");
        }
        List<String> details = new ArrayList<>();
        outcome.findings().forEach(finding -> details.add(finding.observed()));
        outcome.absences().forEach(absence -> details.add(ChaosResultText.describe(absence)));
        details.add(ChaosResultText.advice(remedy));
        return new Case(name, millis, Status.FAILURE, ChaosResultText.diagnosis(remedy), String.join("\n", details));
    }

    private static void write(XMLStreamWriter xml, Case test) throws XMLStreamException {
        start(xml, "testcase");
        xml.writeAttribute("classname", "chaos");
        xml.writeAttribute("name", valid(test.name()));
        xml.writeAttribute("time", seconds(test.millis()));
        if (test.status() != Status.PASSED) {
            start(xml, test.status().name().toLowerCase(Locale.ROOT));
            xml.writeAttribute("message", valid(test.message()));
            xml.writeCharacters(valid(test.details()));
            xml.writeEndElement();
        }
        xml.writeEndElement();
    }

    private static void start(XMLStreamWriter xml, String element) throws XMLStreamException {
        xml.writeCharacters("\n");
        xml.writeStartElement(element);
    }

    private static String count(List<Case> cases, Status status) {
        return Long.toString(
                cases.stream().filter(each -> each.status() == status).count());
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.3f", millis / 1e3);
    }

    /** Replaces the characters that XML cannot represent, which the body of a failed call may contain. */
    private static String valid(String text) {
        return INVALID_IN_XML.matcher(text).replaceAll("?");
    }
}
