package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.internal.BuildVersion;
import picocli.CommandLine.Command;

/** The {@code version} command. */
@Command(
        name = "version",
        description = {
            "Show the version and the commit of registryctl.",
            "Works offline. 'status' shows those of the nodes."
        })
public final class VersionCliCommand extends CliCommand {
    @Override
    protected void execute() {
        session.print(WriteResultJson.empty().put("version", version()), line());
    }

    /** Returns the output of this command and of {@code --version}. */
    public static String line() {
        return "registryctl " + version();
    }

    private static String version() {
        return BuildVersion.of(VersionCliCommand.class, "registry-cli");
    }
}
