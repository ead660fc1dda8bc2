package interop;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** A service instance and its registry client. {@code driver.py} describes the commands. */
interface Client {
    /** The arguments of the command {@code start}. */
    record Start(int port, String kind, String service, String host, String registry, int ttlSeconds) {}

    List<String> find(String service);

    void healthy(boolean healthy);

    void maintenance(boolean on);

    void stop();

    /** Executes commands from standard input until the end of the input. */
    static void obey(Function<Start, Client> starter) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err); // keeps library logs out of the responses
        Map<Integer, Client> clients = new HashMap<>();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            int port = Integer.parseInt(words[0]);
            List<String> found = List.of();
            try {
                switch (words[1]) {
                    case "start" -> {
                        int ttl = Integer.parseInt(words[6]);
                        clients.put(port, starter.apply(new Start(port, words[2], words[3], words[4], words[5], ttl)));
                    }
                    case "find" -> found = clients.get(port).find(words[2]);
                    case "healthy" -> clients.get(port).healthy(words[2].equals("yes"));
                    case "maintenance" -> clients.get(port).maintenance(words[2].equals("yes"));
                    case "stop" -> clients.remove(port).stop();
                    default -> throw new IllegalArgumentException(line);
                }
                answers.println("ok " + String.join(" ", found));
            } catch (RuntimeException | LinkageError e) {
                e.printStackTrace();
                answers.println("failed " + e.toString().replace('\n', ' '));
            }
        }
    }
}
