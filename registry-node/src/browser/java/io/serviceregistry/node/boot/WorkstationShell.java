package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jwt.SignedJWT;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs bash scripts in a home directory of their own, with the launchers of this checkout on the {@code PATH}. Not thread-safe. */
final class WorkstationShell implements AutoCloseable {
    /** A started script, and the file with its standard output and standard error. */
    record Script(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        /** Returns the first match of a pattern in the output of a running script. */
        String awaitOutput(String regex) throws IOException {
            Pattern pattern = Pattern.compile(regex);
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> !process.isAlive() || pattern.matcher(output()).find());
            assertThat(output()).containsPattern(pattern);
            return pattern.matcher(output()).results().findFirst().orElseThrow().group();
        }

        /** Waits for the script, asserts its exit code, and returns its output. */
        String awaitExit(int exitCode) throws IOException, InterruptedException {
            assertThat(process.waitFor(5, TimeUnit.MINUTES)).as(output()).isTrue();
            assertThat(process.exitValue()).as(output()).isEqualTo(exitCode);
            return output();
        }
    }

    private final Path home;
    private final Path logs;
    private final String path;
    private final List<Process> started = new ArrayList<>();

    WorkstationShell(Path home, Path logs, Path programs) throws IOException {
        Path checkout = Path.of("..").toRealPath();
        this.home = home;
        this.logs = Files.createDirectories(logs);
        this.path = checkout.resolve("registry-cli/bin") + ":" + checkout.resolve("registry-node/bin") + ":" + programs
                + ":" + System.getenv("PATH");
    }

    Script start(String script) throws IOException {
        Path log = logs.resolve(started.size() + ".log");
        ProcessBuilder builder = new ProcessBuilder("bash", "-euc", script)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("REGISTRY_(ADDRESSES|CA|CERT|KEY|TOKEN.*)"));
        // Like a server without a display, unless a script sets BROWSER.
        builder.environment().keySet().removeIf(name -> name.matches("BROWSER|SSH_.*|.*DISPLAY"));
        builder.environment().put("PATH", path);
        builder.environment().put("XDG_STATE_HOME", home.resolve("state").toString());
        builder.environment().put("REGISTRYCTL_NO_BUILD", "1");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        // For Keycloak's programs. Its command-line tool stores a session in the home directory.
        builder.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
        builder.environment().put("KC_OPTS", "-XX:TieredStopAtLevel=1 -Duser.home=" + home);
        Process process = builder.start();
        started.add(process);
        return new Script(process, log);
    }

    String run(String script) throws IOException, InterruptedException {
        return start(script).awaitExit(0);
    }

    /** Returns the file of the only login of {@code registryctl}. */
    Path loginFile() throws IOException, InterruptedException {
        return home.resolve(run("ls state/service-registry/logins/*.json").strip());
    }

    /** Makes the login look expired, and returns its JWT. */
    String expireLogin() throws IOException, InterruptedException {
        File file = loginFile().toFile();
        ObjectMapper json = new ObjectMapper();
        ObjectNode login = (ObjectNode) json.readTree(file);
        json.writeValue(file, login.put("renew_at", "2020-01-01T00:00:00Z").put("expires_at", "2020-01-01T00:00:00Z"));
        return login.get("jwt").asText();
    }

    /** Makes the login look expired, and returns the id of the key that has signed its JWT. */
    String expireLoginAndReadKeyId() throws Exception {
        return SignedJWT.parse(expireLogin()).getHeader().getKeyID();
    }

    @Override
    public void close() throws InterruptedException {
        for (Process process : started) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly().waitFor();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
