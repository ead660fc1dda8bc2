package io.serviceregistry.cli.command.xds;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.command.common.AtomicOutputFile;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliCredentials;
import io.serviceregistry.cli.command.common.FileArgument;
import io.serviceregistry.cli.command.common.OutputFile;
import io.serviceregistry.cli.command.option.NamespaceOption;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.TerminalEscaper;
import io.serviceregistry.cli.text.GrpcAddress;
import io.serviceregistry.cli.xds.EnvoyBootstrap;
import io.serviceregistry.cli.xds.GrpcBootstrap;
import io.serviceregistry.cli.xds.XdsBootstrapSettings;
import io.serviceregistry.cli.xds.XdsClientType;
import io.serviceregistry.internal.TokenExtractor;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code xds bootstrap} command, which prints the bootstrap file of an xDS client. It contacts no node. */
@Command(
        name = "bootstrap",
        description = {
            "Print the bootstrap file for a gRPC client or for Envoy.",
            "The file has the addresses and the CA that other commands would use. It has a token or a client certificate"
                    + " only if you pass --token-file or --cert, so that your own credentials do not end up in it."
        })
public final class XdsBootstrapCommand extends CliCommand {
    @Option(
            names = "--client",
            required = true,
            paramLabel = "CLIENT",
            description =
                    "The language of the gRPC client, or Envoy: ${COMPLETION-CANDIDATES}. Use python for C++ too.")
    private XdsClientType client = XdsClientType.JAVA;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "The client's zone, which --near and names with ~near prefer.")
    private String zone = "";

    @Option(
            names = "--id",
            paramLabel = "ID",
            description = "The client's name in the logs of the nodes. Default: the value of --client.")
    private @Nullable String id;

    @Mixin
    private NamespaceOption namespace = new NamespaceOption();

    @Mixin
    private EnvoyOptions envoy = new EnvoyOptions();

    @Option(
            names = "--out",
            paramLabel = "FILE",
            converter = FileArgument.OrStream.class,
            description = "Write to this file, readable only by you, instead of standard output.")
    private @Nullable Path out;

    @Option(names = "--force", description = "Overwrite the file if it exists.")
    private boolean force;

    @Override
    protected void execute() {
        CliCredentials credentials = session.credentialsResolver().forAnotherProgram();
        XdsBootstrapSettings settings = new XdsBootstrapSettings(
                session.allAddresses().stream().map(GrpcAddress::parse).toList(),
                credentials.tls(),
                readToken(credentials),
                Objects.requireNonNullElse(id, client.toString()),
                zone,
                namespace.value());
        if (client == XdsClientType.ENVOY) {
            EnvoyBootstrap bootstrap = new EnvoyBootstrap(
                    settings, envoy.settings(), out == null || FileArgument.isStream(out) ? null : out);
            output(bootstrap.json(), bootstrap.secretFiles());
            warn(bootstrap.warnings());
        } else {
            envoy.requireNone();
            GrpcBootstrap bootstrap = new GrpcBootstrap(client, settings);
            output(bootstrap.json(), Map.of());
            warn(bootstrap.warnings());
        }
        if (!credentials.identifiesCaller()
                && session.credentialsResolver().withoutLogin().identifiesCaller()) {
            warn(List.of("the client is anonymous, because your own credentials are not copied. If the cluster enforces"
                    + " access control, pass --token-file with a token for the client."));
        }
    }

    private static @Nullable String readToken(CliCredentials credentials) {
        Path file = credentials.tokenFile();
        String text;
        try {
            text = file == null ? credentials.token() : TextFileReader.read(file);
        } catch (InvalidTextException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + " is not a readable text file", e);
        }
        return text == null
                ? null
                : TokenExtractor.findIn(text)
                        .orElseThrow(() -> new IllegalArgumentException(
                                "--token-file has no token (expected: one word of ASCII)"));
    }

    private void output(ObjectNode bootstrap, Map<Path, ObjectNode> secretFiles) {
        Path file = out;
        if (file == null || FileArgument.isStandardOutput(file)) {
            session.terminal().write(contentOf(bootstrap));
            return;
        }
        // The bootstrap file is written last, because it refers to the others, and nothing is written if one may not
        // be.
        Map<Path, ObjectNode> files = new LinkedHashMap<>(secretFiles);
        files.put(file, bootstrap);
        var unused = OutputFile.at(session, file, force);
        secretFiles.keySet().forEach(each -> AtomicOutputFile.requireReplaceable(each, force));
        files.forEach(this::write);
        ObjectNode result = JsonNodeFactory.instance.objectNode().put("file", file.toString());
        secretFiles
                .keySet()
                .forEach(each -> result.withArrayProperty("secret_files").add(each.toString()));
        session.print(
                result, () -> files.keySet().forEach(each -> session.terminal().notice("Wrote " + each + '.')));
    }

    private void write(Path file, ObjectNode json) {
        try {
            OutputFile.at(session, file, force)
                    .write(staged ->
                            Files.write(staged, contentOf(json), StandardOpenOption.WRITE, StandardOpenOption.SYNC));
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", file + " cannot be written: " + e);
        }
    }

    private byte[] contentOf(ObjectNode json) {
        return ((session.isJson() ? TerminalEscaper.json(json) : json.toPrettyString()) + '\n').getBytes(UTF_8);
    }

    private void warn(List<String> warnings) {
        warnings.forEach(warning -> session.noticeUnlessJson("Warning: " + warning));
    }
}
