package io.serviceregistry.cli.certs;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A CA and what it has issued. The certificates are the only record of their names.
 *
 * <pre>
 * ca.pem, ca.key                      the CA; clients get ca.pem
 * n1/node.pem, n1/node.key, n1/ca.pem all that n1 needs, to be copied or mounted
 * </pre>
 *
 * <p>A {@code ca.pem} that is there is never written: it may hold two roots while the CA is replaced. Methods throw
 * {@link CertsException}.
 *
 * @param root need not exist
 */
public record CertsFolder(Path root) {
    private static final String ROOTS = "ca.pem";
    private static final String CA_KEY = "ca.key";
    private static final String LOCK = ".lock";

    /** What clients trust. */
    public Path roots() {
        return root.resolve(ROOTS);
    }

    /** What signs. */
    public Path caKey() {
        return root.resolve(CA_KEY);
    }

    /** A node's {@code tls.ca}. */
    public Path rootsOf(String nodeId) {
        return root.resolve(nodeId).resolve(ROOTS);
    }

    /** A node's {@code tls.cert}. */
    public Path certificateOf(String nodeId) {
        return root.resolve(nodeId).resolve("node.pem");
    }

    /** A node's {@code tls.key}. */
    public Path keyOf(String nodeId) {
        return root.resolve(nodeId).resolve("node.key");
    }

    /** Whether a CA, or a part of one, is there. */
    public boolean hasCa() {
        return Files.exists(roots(), LinkOption.NOFOLLOW_LINKS) || Files.exists(caKey(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Makes a CA and a certificate for each node. Replaces nothing. */
    public List<NodeCertificate> init(List<NodeNames> nodes, Instant now) {
        return change(nodes, files -> {
            if (hasCa()
                    || nodes.stream()
                            .map(NodeNames::nodeId)
                            .flatMap(id -> Stream.of(rootsOf(id), certificateOf(id), keyOf(id)))
                            .anyMatch(Files::exists)) {
                throw new CertsException(
                        root + " has a CA or its files already: use 'certs renew', 'certs add' or another folder");
            }
            CertifiedKey ca = Issuance.authority(now);
            byte[] roots = Pem.of(ca.certificate());
            files.addSecret(caKey(), Pem.of(ca.key()));
            files.addPublic(roots(), roots);
            return stage(files, ca, roots, nodes, now);
        });
    }

    /** Gives each of these nodes a new key and certificate, in place of those that it may have. */
    public List<NodeCertificate> issue(List<NodeNames> nodes, Instant now) {
        return change(nodes, files -> stage(files, ca(), Files.readAllBytes(roots()), nodes, now));
    }

    /** The nodes that have a certificate, in order. */
    public List<String> nodeIds() {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(id -> Files.exists(certificateOf(id)))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** What a node's certificate says. */
    public NodeCertificate read(String nodeId) {
        try {
            NodeCertificate found =
                    NodeCertificate.of(Pem.certificates(certificateOf(nodeId)).get(0));
            if (!found.names().nodeId().equals(nodeId)) {
                throw new CertsException(certificateOf(nodeId) + " is of the node "
                        + found.names().nodeId() + " (expected: " + nodeId + ", as its folder)");
            }
            return found;
        } catch (IOException | CertificateException e) {
            throw failure(e);
        }
    }

    /** Whether a node has all its files, with a certificate of these names that lasts until then. */
    public boolean serves(NodeNames node, Instant until) {
        String id = node.nodeId();
        try {
            X509Certificate certificate = Pem.certificates(certificateOf(id)).get(0);
            NodeCertificate found = NodeCertificate.of(certificate);
            return found.names().equals(node)
                    && found.expiresAt().isAfter(until)
                    && Files.exists(rootsOf(id))
                    && new CertifiedKey(certificate, Pem.key(keyOf(id))).isPair();
        } catch (IOException | GeneralSecurityException | CertsException e) {
            return false;
        }
    }

    private List<NodeCertificate> stage(
            StagedFiles files, CertifiedKey ca, byte[] roots, List<NodeNames> nodes, Instant now)
            throws IOException, GeneralSecurityException {
        List<NodeCertificate> issued = new ArrayList<>();
        for (NodeNames node : nodes) {
            CertifiedKey made = Issuance.node(ca, node, now);
            issued.add(NodeCertificate.of(made.certificate()));
            if (!Files.exists(rootsOf(node.nodeId()))) {
                files.addPublic(rootsOf(node.nodeId()), roots);
            }
            files.addSecret(keyOf(node.nodeId()), Pem.of(made.key()));
            files.addPublic(certificateOf(node.nodeId()), Pem.of(made.certificate()));
        }
        return issued;
    }

    private CertifiedKey ca() throws IOException, GeneralSecurityException {
        PrivateKey key = Pem.key(caKey());
        for (X509Certificate certificate : Pem.certificates(roots())) {
            CertifiedKey ca = new CertifiedKey(certificate, key);
            if (Issuance.isAuthority(certificate) && ca.isPair()) {
                return ca;
            }
        }
        throw new CertsException(roots() + " has no CA that 'certs init' has made for " + caKey());
    }

    /** Under the folder's lock: two commands at once could leave the key of one with the certificate of the other. */
    private List<NodeCertificate> change(List<NodeNames> nodes, Change change) {
        requireOwnFolders(nodes);
        try {
            if (!Files.isDirectory(root)) {
                Files.createDirectories(root);
            }
            try (FileChannel lock =
                            FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    StagedFiles files = new StagedFiles()) {
                lock.lock();
                List<NodeCertificate> issued = change.stage(files);
                files.commit();
                return issued;
            }
        } catch (IOException | GeneralSecurityException e) {
            throw failure(e);
        }
    }

    private static void requireOwnFolders(List<NodeNames> nodes) {
        Set<String> taken = new HashSet<>(Set.of(ROOTS, CA_KEY, LOCK));
        for (NodeNames node : nodes) {
            if (!taken.add(node.nodeId())) {
                throw new IllegalArgumentException(
                        "node id: '" + node.nodeId() + "' (expected: each once, and not the name of a file of the CA)");
            }
        }
    }

    /** The message of most exceptions about files is the file's name alone. */
    private CertsException failure(Exception e) {
        if (e instanceof NoSuchFileException) {
            return new CertsException(e.getMessage() + " is not there", e);
        }
        if (e instanceof AccessDeniedException) {
            return new CertsException(e.getMessage() + ": permission denied", e);
        }
        if (e instanceof FileAlreadyExistsException) {
            return new CertsException(e.getMessage() + " is no folder", e);
        }
        return new CertsException(root + ": " + e.getMessage(), e);
    }

    private interface Change {
        List<NodeCertificate> stage(StagedFiles files) throws IOException, GeneralSecurityException;
    }
}
