package io.serviceregistry.cli.certs;

import io.serviceregistry.cli.io.StagedFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Replaces the CA of a folder in three steps. The files of consecutive steps work together, so they can be distributed one machine at a
 * time. An interrupted step can be repeated, and a step out of order throws {@link CertsException}. Roots of other CAs are retained.
 */
public record CaRotation(CertsFolder folder) {
    /** The key of the new CA, until it replaces the old key. */
    static final String NEXT_KEY = "ca.next.key";

    /** The root of the old CA. It exists for the duration of a rotation. */
    static final String OLD_ROOT = "ca.old.pem";

    /** Creates a CA, and adds its root to every {@code ca.pem}. The old CA still issues the certificates. */
    public void prepare(Instant now) {
        folder.withLock(files -> {
            if (Files.exists(oldRoot())) {
                require(Files.exists(nextKey()), "finish");
                return folder;
            }
            CertifiedKey next = CertificateIssuer.authority(now);
            files.addSecret(nextKey(), PemCodec.of(next.key()));
            stageRoots(files, roots -> roots.add(next.certificate()));
            files.addPublic(oldRoot(), PemCodec.of(folder.ca().certificate()));
            return folder;
        });
    }

    /** Makes the new CA the issuer. The caller must then renew all certificates. */
    public void switchIssuer() {
        folder.withLock(files -> {
            require(Files.exists(oldRoot()), "prepare");
            if (Files.exists(nextKey())) {
                Files.move(nextKey(), folder.caKey(), StandardCopyOption.ATOMIC_MOVE);
            }
            return folder;
        });
    }

    /** Removes the old root from every {@code ca.pem}, if no certificate in the folder depends on it. */
    public void finish() {
        folder.withLock(files -> {
            require(Files.exists(oldRoot()), "prepare");
            require(!Files.exists(nextKey()), "switch");
            X509Certificate old = PemCodec.certificates(oldRoot()).get(0);
            for (Path file : certificates()) {
                X509Certificate leaf = PemCodec.certificates(file).get(0);
                require(!leaf.getIssuerX500Principal().equals(old.getSubjectX500Principal()), "switch");
            }
            stageRoots(files, roots -> roots.removeIf(old::equals));
            return folder;
        });
        folder.withLock(files -> Files.deleteIfExists(oldRoot()));
    }

    private void stageRoots(StagedFiles files, Consumer<List<X509Certificate>> change)
            throws IOException, GeneralSecurityException {
        Stream<Path> copies = folder.foldersWith(folder::rootsOf).stream()
                .filter(name -> !Files.exists(new CertsFolder(folder.root().resolve(name)).caKey())) // another CA
                .map(folder::rootsOf);
        for (Path file : Stream.concat(Stream.of(folder.roots()), copies).toList()) {
            List<X509Certificate> roots = new ArrayList<>(PemCodec.certificates(file));
            change.accept(roots);
            ByteArrayOutputStream pem = new ByteArrayOutputStream();
            for (X509Certificate root : roots) {
                pem.writeBytes(PemCodec.of(root));
            }
            files.addPublic(file, pem.toByteArray());
        }
    }

    private List<Path> certificates() {
        return Stream.concat(
                        folder.nodeIds().stream().map(folder::certificateOf),
                        folder.foldersWith(folder::clientCertificateOf).stream().map(folder::clientCertificateOf))
                .toList();
    }

    private void require(boolean done, String step) {
        if (!done) {
            throw new CertsException(
                    "the next step of the CA rotation is 'certs rotate-ca " + folder.root() + ' ' + step + "'");
        }
    }

    private Path nextKey() {
        return folder.root().resolve(NEXT_KEY);
    }

    private Path oldRoot() {
        return folder.root().resolve(OLD_ROOT);
    }
}
