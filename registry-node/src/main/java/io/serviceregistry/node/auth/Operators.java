package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.AuthConfig;
import io.serviceregistry.node.config.ClusterConfig;
import io.serviceregistry.node.config.ConfigException;
import io.serviceregistry.node.config.TextFile;
import io.serviceregistry.node.core.access.Identity;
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
 * Who may do everything through this node: a file with lines of a name and the hash of a token. Whoever can write it could read the data
 * anyway. One thread reloads, any thread asks.
 *
 * <p>A wrong line stops the start. Later it names nobody while the others hold, so that a slip of the pen keeps nobody in who was taken
 * out with it.
 */
public final class Operators {
    private static final Logger LOG = LoggerFactory.getLogger(Operators.class);
    private static final Pattern LINE = Pattern.compile("\\h*+(?:(\\H++)\\h++(\\H++)\\h*+)?");

    private final Optional<Path> file;
    private volatile Map<String, String> namesByHash = Map.of();
    private Optional<String> said = Optional.empty();

    Operators(Optional<Path> file) throws StartException {
        this.file = file;
        Optional<String> wrong = file.flatMap(this::read);
        if (wrong.isPresent()) {
            throw new StartException(ExitCode.CONFIG, wrong.get());
        }
    }

    /** Reads the file again, and says once what is wrong with it. Blocks as the disk does. */
    public void reload() {
        Map<String, String> before = namesByHash;
        Optional<String> wrong = file.flatMap(this::read);
        if (!wrong.equals(said)) {
            wrong.ifPresent(why -> LOG.warn("{}; the operators are {}", why, new TreeSet<>(namesByHash.values())));
            said = wrong;
        }
        if (!namesByHash.equals(before)) {
            LOG.info("The operators of this node are {}", new TreeSet<>(namesByHash.values()));
        }
    }

    /** True for a node with such a file. */
    public boolean areNamed() {
        return file.isPresent();
    }

    /** The time that this takes tells of a hash at most, and no token follows from a hash. */
    Optional<String> findName(String tokenHash) {
        return Optional.ofNullable(namesByHash.get(tokenHash));
    }

    /** Answers with what is wrong. A file that is gone names nobody; one that cannot be read changes nothing. */
    private Optional<String> read(Path from) {
        String where = AuthConfig.OPERATORS + ": " + from + ": ";
        try {
            return take(TextFile.read(from).lines().toList()).map(where::concat);
        } catch (ConfigException e) {
            return Optional.of(where + e.getMessage());
        } catch (NoSuchFileException e) {
            namesByHash = Map.of();
            return Optional.of(where + "there is no such file");
        } catch (IOException e) {
            return Optional.of(where + "cannot be read (" + e.getClass().getSimpleName() + ')');
        }
    }

    private Optional<String> take(List<String> lines) {
        Map<String, String> found = new HashMap<>();
        List<Integer> wrong = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = LINE.matcher(lines.get(i).split("#", 2)[0]);
            if (!line.matches()) {
                wrong.add(i + 1);
            } else if (line.group(1) != null) {
                Optional<String> hash = TokenText.findHash(line.group(2));
                if (hash.isPresent() && ClusterConfig.isId(line.group(1))) {
                    found.put(hash.get(), Identity.OPERATOR + line.group(1));
                } else {
                    wrong.add(i + 1);
                }
            }
        }
        namesByHash = Map.copyOf(found);
        // Never the line itself: it may be a token that was pasted in place of its hash.
        return wrong.stream()
                .findFirst()
                .map(number -> "line " + number + " names nobody (expected: a name of " + ClusterConfig.ID_RULE
                        + ", then the SHA-256 of a token, as registryctl token new prints them)");
    }
}
