package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.MemberResponses;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.OutputFile;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.proto.v1.DiagnosticsServiceGrpc;
import io.serviceregistry.proto.v1.GetDiagnosticsResponse;
import io.serviceregistry.proto.v1.ListTopCallersResponse;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code debug} command, which writes the diagnostic reports of all reachable nodes to a ZIP archive. */
@Command(
        name = "debug",
        description = {
            "Save diagnostic reports of all reachable nodes in one archive.",
            "Collects the status, effective settings, metrics, recent events and threads of each node, and"
                    + " the output of 'top', also without a quorum. Needs the permission 'operate:*/*'. The"
                    + " archive contains names and addresses, but no token, private key or stored value."
        })
public final class DebugCommand extends CliCommand {
    private static final DateTimeFormatter DEFAULT_NAME = DateTimeFormatter.ofPattern(
                    "'registry-debug-'yyyyMMdd'T'HHmmss'Z.zip'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "FILE",
            converter = FileArgument.OrStream.class,
            description = "The ZIP file to write, or - for standard output. Default: registry-debug-TIME.zip.")
    private @Nullable Path file;

    @Option(names = "--force", description = "Overwrite an existing file.")
    private boolean force;

    @Override
    protected void execute() throws IOException {
        Path target = file == null ? Path.of(DEFAULT_NAME.format(session.clock().now())) : file;
        OutputFile output = OutputFile.binary(session, target, force);
        MemberResponses<GetDiagnosticsResponse> responses = collect();
        String top = topCallers();
        long bytes = output.write(staged -> write(staged, responses, top));

        ObjectNode json = WriteResultJson.empty().put("file", target.toString()).put("bytes", bytes);
        responses.byNode().keySet().forEach(json.putArray("nodes")::add);
        ObjectNode failed = json.putObject("failed");
        responses.failedNodes().forEach((node, error) -> {
            failed.put(node, error);
            session.noticeUnlessJson("No reports from " + node + ": " + error);
        });
        output.report(
                json,
                "Saved the reports of " + String.join(", ", responses.byNode().keySet()) + " to " + target);
    }

    /** Uses two clients: the request for the members must fail over quickly, while a slow node gets the whole timeout for its reports. */
    private MemberResponses<GetDiagnosticsResponse> collect() {
        List<String> addresses = session.allAddresses();
        try (RegistryClient each =
                session.connectToEach(addresses, session.credentialsResolver().forDefaultNodes())) {
            return MemberResponses.gather(
                    session.admin(),
                    addresses,
                    address ->
                            AdminCalls.of(each).at(address).callAsync(DiagnosticsServiceGrpc.getGetDiagnosticsMethod()),
                    response -> response.getHeader().getNodeId());
        }
    }

    /** Returns the output of {@code top}, or the reason why there is none, as on a node of release 1.3.0. */
    private String topCallers() {
        try {
            ListTopCallersResponse top = TopCommand.fetch(session.admin(), TopCommand.MAX_ROWS);
            return Stream.concat(
                            TopCommand.table(top).lines(ColorMode.PLAIN).stream(), TopCommand.notices(top).stream())
                    .collect(Collectors.joining("\n", "", "\n"));
        } catch (RegistryException e) {
            return e.getMessage() + "\n";
        }
    }

    /** Writes the archive, and returns its size in bytes. */
    private static long write(Path archive, MemberResponses<GetDiagnosticsResponse> responses, String top)
            throws IOException {
        Map<String, String> entries = new TreeMap<>(Map.of("top.txt", top));
        responses
                .byNode()
                .forEach((node, diagnostics) -> diagnostics
                        .getReportsMap()
                        .forEach((name, text) -> entries.put(safeName(node) + "/" + safeName(name), text)));
        responses.failedNodes().forEach((node, error) -> entries.put(safeName(node) + "/error.txt", error + "\n"));
        try (FileOutputStream out = new FileOutputStream(archive.toFile());
                ZipOutputStream zip = new ZipOutputStream(out)) {
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                zip.putNextEntry(new ZipEntry(entry.getKey()));
                zip.write(entry.getValue().getBytes(StandardCharsets.UTF_8));
            }
            zip.finish();
            out.getFD().sync();
        }
        return Files.size(archive);
    }

    /** Prevents a name that a node has sent from pointing outside the directory into which the archive is extracted. */
    private static String safeName(String name) {
        return name.replaceAll("^\\.|^$|[^\\w.-]", "_");
    }
}
