package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NodeCertificateArguments;
import io.serviceregistry.cli.install.InstallationFolder;
import io.serviceregistry.cli.output.json.CertsJson;
import io.serviceregistry.cli.output.text.CertificateFormatter;
import io.serviceregistry.internal.ShellQuoting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster init} command, which writes all files of a secure installation. */
@Command(
        name = "init",
        description = {
            "Prepare the files of a secure cluster.",
            "Writes a CA to DIR, a directory with the configuration and the credentials of each node, and"
                    + " DIR/operator with an operator token. Works offline. Run it again to prepare further nodes."
        })
public final class ClusterInitCommand extends CliCommand {
    @Mixin
    private NodeCertificateArguments nodes = new NodeCertificateArguments();

    @Option(names = "--cluster", paramLabel = "ID", description = "The cluster.id. Default: the name of DIR.")
    private @Nullable String clusterId;

    @Override
    protected void execute() {
        InstallationFolder folder = new InstallationFolder(nodes.folder());
        boolean isNew = folder.members().isEmpty();
        List<NodeCertificate> issued = folder.prepare(
                nodes.namesIn(clusterId == null ? folder.defaultClusterId() : clusterId),
                session.clock().now());
        session.print(
                CertsJson.of(folder.certs(), issued, List.of())
                        .put("operator", folder.operator().toString()),
                () -> {
                    session.terminal().print(CertificateFormatter.table(issued));
                    session.terminal().print(nextSteps(folder, issued.get(0), isNew));
                });
    }

    private List<String> nextSteps(InstallationFolder folder, NodeCertificate first, boolean isNew) {
        Path root = folder.certs().root();
        String id = first.names().nodeId();
        String source = "  . " + ShellQuoting.quoteIfNeeded(folder.operatorSettings());
        List<String> lines = new ArrayList<>(List.of(
                "",
                isNew ? "Created a new CA and operator token." : "Added to the existing cluster's files.",
                "Copy each node's directory, such as " + root.resolve(id) + ", to its machine, and run there as root:",
                "  /opt/service-registry/bin/install-node " + id));
        if (isNew) {
            String bootstrap = session.suggest("cluster bootstrap " + ShellQuoting.quoteIfNeeded(root));
            lines.addAll(
                    List.of("Then create the cluster, and load the operator's settings:", "  " + bootstrap, source));
        } else {
            String add = session.suggest(
                    "members add " + id + '=' + first.names().hosts().get(0));
            lines.addAll(List.of("Then add each node to the cluster:", source, "  " + add));
        }
        lines.add("Keep " + root + " secret, and back it up.");
        return lines;
    }
}
