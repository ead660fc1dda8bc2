package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.StagedFiles;
import io.serviceregistry.client.Token;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The first operator of a secure local cluster. His files come and go with its certificates. */
record LocalOperator(CertsFolder certs) {
    private static final String NAME = "local";

    Path token() {
        return certs.root().resolve("operator.token");
    }

    /** The nodes' {@code auth.operators}. */
    Path operators() {
        return certs.root().resolve("operators");
    }

    /** Makes a new token when one of the files is missing. Other operators keep their lines. */
    void provide() {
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
