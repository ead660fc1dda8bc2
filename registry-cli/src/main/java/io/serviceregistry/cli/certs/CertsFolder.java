package io.serviceregistry.cli.certs;

import io.serviceregistry.cli.io.StagedFiles;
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
 * A folder that holds a certificate authority (CA) and the certificates that it has issued. Their names are stored only in the
 * certificates.
 *
 * <pre>
 * ca.pem, ca.key                      the CA; distribute ca.pem to clients
 * n1/node.pem, n1/node.key, n1/ca.pem all files that node n1 needs, to be copied or mounted
 * replica/node.pem, node.key, ca.pem  the same for all read replicas
 * pay/client.pem, client.key, ca.pem  the same for the client pay
 * </pre>
 *
 * <p>Only a {@link CaRotation} changes an existing {@code ca.pem}, which may hold several roots. Methods throw
 * {@link CertsException}.
 *
 * @param root the folder, which need not exist
 */
public record CertsFolder(Path root) {
    private static final String ROOTS = "ca.pem";
    private static final String CA_KEY = "ca.key";
    private static final String LOCK = ".lock";

    /** Returns the path of the CA certificates that clients trust. */
    public Path roots() {
        return root.resolve(ROOTS);
    }

    public Path caKey() {
        return root.resolve(CA_KEY);
    }

    /** Returns the path for a node's {@code tls.ca} setting. */
    public Path rootsOf(String nodeId) {
        return root.resolve(nodeId).resolve(ROOTS);
    }

    /** Returns the path for a node's {@code tls.cert} setting. */
    public Path certificateOf(String nodeId) {
        return root.resolve(nodeId).resolve("node.pem");
    }

    /** Returns the path for a node's {@code tls.key} setting. */
    public Path keyOf(String nodeId) {
        return root.resolve(nodeId).resolve("node.key");
    }

    public Path clientCertificateOf(String name) {
        return root.resolve(name).resolve("client.pem");
    }

    public Path clientKeyOf(String name) {
        return root.resolve(name).resolve("client.key");
    }

    /** Returns true if the CA's certificate or key exists. */
    public boolean hasCa() {
        return Files.exists(roots(), LinkOption.NOFOLLOW_LINKS) || Files.exists(caKey(), LinkOption.NOFOLLOW_LINKS);
    }

    /** Returns true if the folder has no files, or does not exist. */
    public boolean isEmpty() {
        return !Files.exists(root) || foldersWith(root::resolve).stream().allMatch(LOCK::equals);
    }

    /** Creates a CA and a certificate for each node. Fails if any of these files already exists. */
    public List<NodeCertificate> init(List<NodeSubjectAltNames> nodes, Instant now) {
        requireDistinctFolders("node id", nodes.stream().map(NodeSubjectAltNames::nodeId), this::clientCertificateOf);
        return withLock(files -> {
            if (hasCa()
                    || nodes.stream()
                            .map(NodeSubjectAltNames::nodeId)
                            .flatMap(id -> Stream.of(rootsOf(id), certificateOf(id), keyOf(id)))
                            .anyMatch(Files::exists)) {
                throw new CertsException(
                        root + " already has a CA or its files: use 'certs renew', 'certs add' or another directory");
            }
            CertifiedKey ca = CertificateIssuer.authority(now);
            byte[] roots = PemCodec.of(ca.certificate());
            files.addSecret(caKey(), PemCodec.of(ca.key()));
            files.addPublic(roots(), roots);
            return stage(files, ca, roots, nodes, now);
        });
    }

    /** Issues a new key and certificate for each given node, replacing any existing ones. */
    public List<NodeCertificate> issue(List<NodeSubjectAltNames> nodes, Instant now) {
        return issue(this, nodes, now);
    }

    /** Like {@link #issue(List, Instant)}, with the CA of another folder, which is only read. */
    public List<NodeCertificate> issue(CertsFolder issuer, List<NodeSubjectAltNames> nodes, Instant now) {
        requireDistinctFolders("node id", nodes.stream().map(NodeSubjectAltNames::nodeId), this::clientCertificateOf);
        return withLock(files -> {
            byte[] roots = Files.readAllBytes(issuer.roots());
            if (!Files.exists(roots())) {
                files.addPublic(roots(), roots);
            }
            return stage(files, issuer.ca(), roots, nodes, now);
        });
    }

    /** Issues a new key and certificate for each given client, replacing any existing ones. */
    public List<ClientCertificate> issueForClients(List<WorkloadIdentity> clients, Instant now) {
        return issueForClients(this, clients, now);
    }

    /** Like {@link #issueForClients(List, Instant)}, with the CA of another folder, which is only read. */
    public List<ClientCertificate> issueForClients(CertsFolder issuer, List<WorkloadIdentity> clients, Instant now) {
        requireDistinctFolders("name", clients.stream().map(WorkloadIdentity::name), this::certificateOf);
        return withLock(files -> {
            List<ClientCertificate> issued = new ArrayList<>();
            for (WorkloadIdentity client : clients) {
                CertifiedKey leaf = CertificateIssuer.client(issuer.ca(), client, now);
                issued.add(new ClientCertificate(
                        client, leaf.certificate().getNotAfter().toInstant()));
                if (!Files.exists(rootsOf(client.name()))) {
                    files.addPublic(rootsOf(client.name()), Files.readAllBytes(issuer.roots()));
                }
                files.addSecret(clientKeyOf(client.name()), PemCodec.of(leaf.key()));
                files.addPublic(clientCertificateOf(client.name()), PemCodec.of(leaf.certificate()));
            }
            return issued;
        });
    }

    /** Returns the clients that have a certificate, sorted by name. */
    public List<WorkloadIdentity> clients() {
        List<WorkloadIdentity> clients = new ArrayList<>();
        try {
            for (String name : foldersWith(this::clientCertificateOf)) {
                clients.add(WorkloadIdentity.of(
                        PemCodec.certificates(clientCertificateOf(name)).get(0), name));
            }
            return clients;
        } catch (IOException | CertificateException e) {
            throw failure(e);
        }
    }

    /** Returns the ids of the nodes that have a certificate, sorted. */
    public List<String> nodeIds() {
        return foldersWith(this::certificateOf);
    }

    List<String> foldersWith(Function<String, Path> file) {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> entry.getFileName().toString())
                    .filter(id -> Files.exists(file.apply(id)))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    /** Reads the names and expiry time of a node's certificate. */
    public NodeCertificate read(String nodeId) {
        try {
            NodeCertificate found = NodeCertificate.of(
                    PemCodec.certificates(certificateOf(nodeId)).get(0));
            if (!found.names().nodeId().equals(nodeId)) {
                throw new CertsException(certificateOf(nodeId) + " belongs to node "
                        + found.names().nodeId() + " (expected: " + nodeId + ", the name of its directory)");
            }
            return found;
        } catch (IOException | CertificateException e) {
            throw failure(e);
        }
    }

    /**
     * Returns true if a node has all its TLS files, and its certificate has the given names, matches its key and outlasts {@code until}.
     */
    public boolean hasValidFiles(NodeSubjectAltNames node, Instant until) {
        String id = node.nodeId();
        try {
            X509Certificate certificate =
                    PemCodec.certificates(certificateOf(id)).get(0);
            NodeCertificate found = NodeCertificate.of(certificate);
            return found.names().equals(node)
                    && found.expiresAt().isAfter(until)
                    && Files.exists(rootsOf(id))
                    && new CertifiedKey(certificate, PemCodec.key(keyOf(id))).isPair();
        } catch (IOException | GeneralSecurityException | CertsException e) {
            return false;
        }
    }

    private List<NodeCertificate> stage(
            StagedFiles files, CertifiedKey ca, byte[] roots, List<NodeSubjectAltNames> nodes, Instant now)
            throws IOException, GeneralSecurityException {
        List<NodeCertificate> issued = new ArrayList<>();
        for (NodeSubjectAltNames node : nodes) {
            CertifiedKey leaf = CertificateIssuer.node(ca, node, now);
            issued.add(NodeCertificate.of(leaf.certificate()));
            if (!Files.exists(rootsOf(node.nodeId()))) {
                files.addPublic(rootsOf(node.nodeId()), roots);
            }
            files.addSecret(keyOf(node.nodeId()), PemCodec.of(leaf.key()));
            files.addPublic(certificateOf(node.nodeId()), PemCodec.of(leaf.certificate()));
        }
        return issued;
    }

    CertifiedKey ca() throws IOException, GeneralSecurityException {
        PrivateKey key = PemCodec.key(caKey());
        for (X509Certificate certificate : PemCodec.certificates(roots())) {
            CertifiedKey ca = new CertifiedKey(certificate, key);
            if (CertificateIssuer.isAuthority(certificate) && ca.isPair()) {
                return ca;
            }
        }
        throw new CertsException(roots() + " contains no CA created by 'certs init' for " + caKey());
    }

    /** Applies a change under the folder's lock. Otherwise concurrent commands could pair the key of one with the other's certificate. */
    <T> T withLock(Change<T> change) {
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

    /** Checks that each name has its own folder. Folders are distributed whole, so a client's must never contain a node's key. */
    private static void requireDistinctFolders(String what, Stream<String> names, Function<String, Path> ofOtherKind) {
        Set<String> taken = new HashSet<>(Set.of(ROOTS, CA_KEY, LOCK, CaRotation.NEXT_KEY, CaRotation.OLD_ROOT));
        for (String name : names.toList()) {
            if (!taken.add(name) || Files.exists(ofOtherKind.apply(name))) {
                throw new IllegalArgumentException(what + ": '" + name
                        + "' (expected: unique among nodes and clients, and not the name of a CA file)");
            }
        }
    }

    /** Wraps an exception and adds the cause in words, because the message of most file exceptions is only the file name. */
    private CertsException failure(Exception e) {
        if (e instanceof NoSuchFileException) {
            return new CertsException(e.getMessage() + " does not exist", e);
        }
        if (e instanceof AccessDeniedException) {
            return new CertsException(e.getMessage() + ": permission denied", e);
        }
        if (e instanceof FileAlreadyExistsException) {
            return new CertsException(e.getMessage() + " is not a directory", e);
        }
        return new CertsException(root + ": " + e.getMessage(), e);
    }

    interface Change<T> {
        T stage(StagedFiles files) throws IOException, GeneralSecurityException;
    }
}
