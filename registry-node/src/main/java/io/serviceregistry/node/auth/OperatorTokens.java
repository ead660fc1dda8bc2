package io.serviceregistry.node.auth;

import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.section.AuthConfig;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The operators of this node, who have all permissions. They are listed in a file, one name and token hash per line; a user who can write
 * that file could read the data anyway. One thread reloads the file, and any thread may look up tokens.
 *
 * <p>An invalid line fails startup. On a reload it is ignored and the other lines take effect, so that a typo cannot prevent the removal of
 * an operator.
 */
public final class OperatorTokens {
    private static final Logger LOG = LoggerFactory.getLogger(OperatorTokens.class);
    private static final Pattern LINE = Pattern.compile("\\h*+(?:(\\H++)\\h++(\\H++)\\h*+)?");

    private final Optional<Path> file;
    private volatile Map<String, String> namesByHash = Map.of();
    private Optional<String> lastError = Optional.empty();

    OperatorTokens(Optional<Path> file) throws StartException {
        this.file = file;
        Optional<String> invalid = file.flatMap(this::read);
        if (invalid.isPresent()) {
            throw new StartException(ExitCode.CONFIG, invalid.get());
        }
    }

    /** Reloads the operators file, and logs an error in it only once. Blocks on disk I/O. */
    public void reload() {
        Map<String, String> before = namesByHash;
        Optional<String> invalid = file.flatMap(this::read);
        if (!invalid.equals(lastError)) {
            invalid.ifPresent(why -> LOG.warn("{}; the operators are {}", why, new TreeSet<>(namesByHash.values())));
            lastError = invalid;
        }
        if (!namesByHash.equals(before)) {
            LOG.info("The operators of this node are {}", new TreeSet<>(namesByHash.values()));
        }
    }

    public boolean isConfigured() {
        return file.isPresent();
    }

    /** Returns the operator with this token hash. Timing can leak at most a hash, which does not reveal the token. */
    Optional<String> findName(String tokenHash) {
        return Optional.ofNullable(namesByHash.get(tokenHash));
    }

    /** Loads the file and returns its error, if any. A missing file removes all operators; an unreadable file changes nothing. */
    private Optional<String> read(Path from) {
        String where = AuthConfig.OPERATORS + ": " + from + ": ";
        try {
            return parse(TextFileReader.read(from).lines().toList()).map(where::concat);
        } catch (InvalidTextException e) {
            return Optional.of(where + e.getMessage());
        } catch (NoSuchFileException e) {
            namesByHash = Map.of();
            return Optional.of(where + "there is no such file");
        } catch (IOException e) {
            return Optional.of(where + "cannot be read (" + e.getClass().getSimpleName() + ')');
        }
    }

    private Optional<String> parse(List<String> lines) {
        Map<String, String> found = new HashMap<>();
        List<Integer> invalid = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = LINE.matcher(lines.get(i).split("#", 2)[0]);
            if (!line.matches()) {
                invalid.add(i + 1);
            } else if (line.group(1) != null) {
                Optional<String> hash = TokenFormat.parseHash(line.group(2));
                if (hash.isPresent() && ClusterConfig.isValidId(line.group(1))) {
                    found.put(hash.get(), CallerIdentity.OPERATOR_PREFIX + line.group(1));
                } else {
                    invalid.add(i + 1);
                }
            }
        }
        namesByHash = Map.copyOf(found);
        // The error omits the line's content, which may be a token pasted in place of its hash.
        return invalid.stream()
                .findFirst()
                .map(number -> "line " + number + " is invalid (expected: a name of " + ClusterConfig.ID_RULE
                        + ", then the SHA-256 of a token, as registryctl token new prints them)");
    }
}
