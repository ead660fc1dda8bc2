package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.io.StagedFiles;
import io.serviceregistry.client.internal.admin.Token;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The token of the initial operator of a secure local cluster. Its files are created and deleted with the cluster's certificates. */
record LocalOperatorToken(CertsFolder certs) {
    private static final String NAME = "local";

    Path token() {
        return certs.root().resolve("operator.token");
    }

    /** Returns the path for the nodes' {@code auth.operators} setting. */
    Path operators() {
        return certs.root().resolve("operators");
    }

    /** Generates a new token if the token file or the operators file is missing. Entries of other operators are preserved. */
    void ensure() {
        if (Files.exists(token()) && Files.exists(operators())) {
            return;
        }
        Token token = Token.generate(NAME);
        try (StagedFiles files = new StagedFiles()) {
            String others = Files.exists(operators())
                    ? Files.readString(operators()).replaceAll("(?m)^" + NAME + " .*\\R?", "")
                    : "";
            files.addSecret(operators(), (token.operatorLine() + '\n' + others).getBytes(StandardCharsets.UTF_8));
            files.addSecret(token(), (token.text() + '\n').getBytes(StandardCharsets.UTF_8));
            files.commit();
        } catch (IOException e) {
            throw new LocalClusterException("cannot write to " + certs.root() + ": " + e.getMessage());
        }
    }
}
