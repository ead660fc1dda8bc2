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
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A CA and what it has issued. The certificates are the only record of their names.
 *
 * <pre>
 * ca.pem, ca.key                      the CA; clients get ca.pem
 * n1/node.pem, n1/node.key, n1/ca.pem all that n1 needs, to be copied or mounted
 * pay/client.pem, client.key, ca.pem  the same for the client pay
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

    /** A client's certificate. */
    public Path clientCertificateOf(String name) {
        return root.resolve(name).resolve("client.pem");
    }

    /** A client's key. */
    public Path clientKeyOf(String name) {
        return root.resolve(name).resolve("client.key");
    }

    /** Whether a CA, or a part of one, is there. */
    public boolean hasCa() {
        return Files.exists(roots(), LinkOption.NOFOLLOW_LINKS) || Files.exists(caKey(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Makes a CA and a certificate for each node. Replaces nothing. */
    public List<NodeCertificate> init(List<NodeNames> nodes, Instant now) {
        requireOwnFolders("node id", nodes.stream().map(NodeNames::nodeId), this::clientCertificateOf);
        return change(files -> {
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
        requireOwnFolders("node id", nodes.stream().map(NodeNames::nodeId), this::clientCertificateOf);
        return change(files -> stage(files, ca(), Files.readAllBytes(roots()), nodes, now));
    }

    /** Gives each of these clients a new key and certificate, in place of those that it may have. */
    public List<ClientCertificate> issueForClients(List<Workload> clients, Instant now) {
        requireOwnFolders("name", clients.stream().map(Workload::name), this::certificateOf);
        return change(files -> {
            List<ClientCertificate> issued = new ArrayList<>();
            for (Workload client : clients) {
                CertifiedKey made = Issuance.client(ca(), client, now);
                issued.add(new ClientCertificate(
                        client, made.certificate().getNotAfter().toInstant()));
                if (!Files.exists(rootsOf(client.name()))) {
                    files.addPublic(rootsOf(client.name()), Files.readAllBytes(roots()));
                }
                files.addSecret(clientKeyOf(client.name()), Pem.of(made.key()));
                files.addPublic(clientCertificateOf(client.name()), Pem.of(made.certificate()));
            }
            return issued;
        });
    }

    /** The clients that have a certificate, in order. */
    public List<Workload> clients() {
        List<Workload> clients = new ArrayList<>();
        try {
            for (String name : foldersWith(this::clientCertificateOf)) {
                clients.add(
                        Workload.of(Pem.certificates(clientCertificateOf(name)).get(0), name));
            }
            return clients;
        } catch (IOException | CertificateException e) {
            throw failure(e);
        }
    }

    /** The nodes that have a certificate, in order. */
    public List<String> nodeIds() {
        return foldersWith(this::certificateOf);
    }

    private List<String> foldersWith(Function<String, Path> file) {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(id -> Files.exists(file.apply(id)))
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
    private <T> T change(Change<T> change) {
        try {
            if (!Files.isDirectory(root)) {
                Files.createDirectories(root);
            }
            try (FileChannel lock =
                            FileChannel.open(root.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                    StagedFiles files = new StagedFiles()) {
                lock.lock();
                T issued = change.stage(files);
                files.commit();
                return issued;
            }
        } catch (IOException | GeneralSecurityException e) {
            throw failure(e);
        }
    }

    /** A folder is handed out as a whole: a client must not find a node's key in its own. */
    private static void requireOwnFolders(String what, Stream<String> names, Function<String, Path> ofOtherKind) {
        Set<String> taken = new HashSet<>(Set.of(ROOTS, CA_KEY, LOCK));
        for (String name : names.toList()) {
            if (!taken.add(name) || Files.exists(ofOtherKind.apply(name))) {
                throw new IllegalArgumentException(what + ": '" + name
                        + "' (expected: each once among nodes and clients, and not the name of a file of the CA)");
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

    private interface Change<T> {
        T stage(StagedFiles files) throws IOException, GeneralSecurityException;
    }
}
