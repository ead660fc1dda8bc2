import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Checks that the class path has every method and field that our libraries refer to. The JVM links lazily, so a small
 * application would not notice a missing method on a path that it does not take.
 */
public final class LinkageCheck {
    private static final Pattern JARS = Pattern.compile("registry-.*");

    private static final Pattern SKIPPED = Pattern.compile(String.join(
            "|",
            ".*/shaded/(io|com)/.*", // third-party code
            ".*BlockingV2Stub.*", // documented to need a current gRPC
            ".*/ErrorDetailsReflection.*", // checks the version itself
            ".*/LenientResponseDecoder.*", // HttpProbe does without it, which ChannelApplication tests
            ".*/node/(net/http|protocol/(rest|eureka)|migration)/.*|.*/JsonLogEncoder.*")); // unused in an embedded node

    /** Packages whose classes must exist. Other libraries are optional, and are checked if the application has them. */
    private static final Pattern REQUIRED = Pattern.compile("(io/(grpc|netty|serviceregistry)|com/google|org/slf4j)/.*");

    private record Reference(String owner, String member) {}

    private record ClassFile(List<String> supertypes, Set<String> members, List<Reference> references) {}

    private static final Map<String, ClassFile> CLASSES = new HashMap<>();

    public static void main(String[] args) throws IOException {
        Set<String> problems = new TreeSet<>();
        for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (JARS.matcher(new File(path).getName()).matches()) {
                checkJar(path, problems);
            }
        }
        problems.forEach(System.out::println);
        System.out.println(problems.isEmpty() && !CLASSES.isEmpty() ? "PASSED" : "FAILED");
    }

    private static void checkJar(String path, Set<String> problems) throws IOException {
        try (ZipFile jar = new ZipFile(path)) {
            for (ZipEntry entry : Collections.list(jar.entries())) {
                String name = entry.getName();
                if (!name.endsWith(".class") || SKIPPED.matcher(name).matches()) {
                    continue;
                }
                for (Reference reference : find(name.replace(".class", "")).references()) {
                    if (!resolves(reference.owner(), reference.member())) {
                        problems.add(name + " needs " + reference.owner() + "." + reference.member());
                    }
                }
            }
        }
    }

    private static boolean resolves(String owner, String member) throws IOException {
        ClassFile type = find(owner);
        if (type == null) {
            return !REQUIRED.matcher(owner).matches();
        }
        // Method handles accept any signature.
        if (type.members().contains(member) || owner.startsWith("java/lang/invoke/")) {
            return true;
        }
        for (String supertype : type.supertypes()) {
            if (!member.startsWith("<init>") && resolves(supertype, member)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the class, or null if it is not on the class path. */
    private static ClassFile find(String name) throws IOException {
        if (!CLASSES.containsKey(name)) {
            try (InputStream in = ClassLoader.getSystemResourceAsStream(name + ".class")) {
                CLASSES.put(name, in == null ? null : parse(new DataInputStream(new ByteArrayInputStream(in.readAllBytes()))));
            }
        }
        return CLASSES.get(name);
    }

    /** Parses the format of chapter 4 of the JVM specification. */
    private static ClassFile parse(DataInputStream in) throws IOException {
        in.skipNBytes(8); // magic number and version
        int size = in.readUnsignedShort();
        String[] text = new String[size];
        int[] first = new int[size];
        int[] second = new int[size];
        List<Integer> memberReferences = new ArrayList<>();
        for (int i = 1; i < size; i++) {
            int tag = in.readByte();
            switch (tag) {
                case 1 -> text[i] = in.readUTF();
                case 5, 6 -> { // a long or double takes two slots
                    in.skipNBytes(8);
                    i++;
                }
                case 7, 8, 16, 19, 20 -> first[i] = in.readUnsignedShort();
                case 15 -> in.skipNBytes(3);
                default -> {
                    first[i] = in.readUnsignedShort();
                    second[i] = in.readUnsignedShort();
                }
            }
            if (tag >= 9 && tag <= 11) {
                memberReferences.add(i);
            }
        }
        List<Reference> references = memberReferences.stream()
                .map(i -> new Reference(text[first[first[i]]], text[first[second[i]]] + text[second[second[i]]]))
                .toList();

        in.skipNBytes(4); // flags and name
        List<String> supertypes = new ArrayList<>();
        int superclass = in.readUnsignedShort();
        if (superclass != 0) {
            supertypes.add(text[first[superclass]]);
        }
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            supertypes.add(text[first[in.readUnsignedShort()]]);
        }
        Set<String> members = new HashSet<>();
        readMembers(in, text, members); // fields
        readMembers(in, text, members); // methods
        return new ClassFile(supertypes, members, references);
    }

    private static void readMembers(DataInputStream in, String[] text, Set<String> members) throws IOException {
        for (int count = in.readUnsignedShort(); count > 0; count--) {
            in.skipNBytes(2); // flags
            members.add(text[in.readUnsignedShort()] + text[in.readUnsignedShort()]);
            for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                in.skipNBytes(2); // name
                in.skipNBytes(in.readInt());
            }
        }
    }
}
