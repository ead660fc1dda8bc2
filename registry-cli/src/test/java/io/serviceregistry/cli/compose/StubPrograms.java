package io.serviceregistry.cli.compose;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Creates shell scripts that replace external programs and record their arguments. */
final class StubPrograms {
    private final Path directory;

    StubPrograms(Path directory) {
        this.directory = directory;
    }

    ExternalProgram program(String name, String body) throws IOException {
        Path file = directory.resolve(name);
        Files.writeString(file, "#!/bin/sh\necho \"$*\" >>'" + directory.resolve(name + ".asked") + "'\n" + body);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
        return new ExternalProgram(List.of(file.toString()));
    }

    /** Returns the arguments of each invocation of a stub program so far, one line per invocation. */
    List<String> invocations(String name) throws IOException {
        return Files.readAllLines(directory.resolve(name + ".asked"));
    }
}
