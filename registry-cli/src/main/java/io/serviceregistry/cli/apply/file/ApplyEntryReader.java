package io.serviceregistry.cli.apply.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.apply.ApplySet;
import io.serviceregistry.cli.apply.GrantResource;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.apply.QuotaResource;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.DefinitionLinter;
import io.serviceregistry.cli.definition.DefinitionReader;
import io.serviceregistry.cli.definition.PermanentInstanceReader;
import io.serviceregistry.cli.definition.YamlMapping;
import io.serviceregistry.cli.definition.YamlOrJsonParser;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.internal.GrantSyntax;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the entries of a configuration file to resources of a set. Errors never quote a key's value or a token hash. */
record ApplyEntryReader(ApplySet set, DefinitionLinter linter) {

    private static final Pattern TOKEN = Pattern.compile("(?s)(?=.*reg_).*\\p{XDigit}{64}");

    InstanceResource instance(YamlValue entry) {
        InstanceSpec spec = PermanentInstanceReader.read(entry, linter);
        InstanceResource marked = new InstanceResource(spec, 0).markedBy(set);
        if (spec.metadata().containsKey(InstanceResource.MARK_KEY)
                || !PermanentInstanceReader.fits(marked.spec().metadata())) {
            throw new YamlMapping(entry)
                    .required("metadata")
                    .invalid("space for the entry " + InstanceResource.MARK_KEY + ", which apply adds");
        }
        return marked;
    }

    KeyResource key(YamlValue entry) {
        YamlMapping fields = new YamlMapping(entry);
        YamlValue name = fields.required("key");
        String key = name.text();
        if (!KeyResource.isValidKey(key)
                || !key.equals(name.literal())
                || !YamlOrJsonParser.invisibleCharacter(key).isEmpty()) {
            throw name.invalid(
                    "1 to " + KeyResource.MAX_KEY_BYTES + " bytes, without invisible characters or surrounding spaces");
        }
        String namespace = fields.findIncludingNull("namespace")
                .map(value -> value.name(DefinitionReader.MAX_NAME))
                .orElse(InstanceKey.DEFAULT_NAMESPACE);
        long flags = fields.find("flags").map(ApplyEntryReader::flags).orElse(0L);
        List<YamlValue> values = Stream.of("value", "base64")
                .flatMap(form -> fields.findIncludingNull(form).stream())
                .toList();
        fields.rejectUnknownKeys();
        if (values.size() != 1) {
            throw entry.invalid("either value or base64");
        }
        return new KeyResource(namespace, new StoredKey(key, bytes(values.get(0)), flags, 0, 0, 0)).markedBy(set);
    }

    GrantResource grant(YamlValue entry) {
        YamlMapping fields = new YamlMapping(entry);
        YamlValue principal = withoutToken(fields.required("who"));
        String who = principal.literal();
        if (who.getBytes(UTF_8).length > DefinitionReader.MAX_NAME
                || !GrantSyntax.SUBJECT.matcher(who).matches()
                || !YamlOrJsonParser.invisibleCharacter(who).isEmpty()) {
            throw principal.invalid(GrantSyntax.SUBJECT_SYNTAX + "; the last three may end in /* or :*");
        }
        List<Rule> rules = fields.required("allow").list(GrantSyntax.MAX_RULES).stream()
                .filter(rule -> !(rule.isText() && rule.literal().equalsIgnoreCase("none")))
                .map(ApplyEntryReader::rule)
                .toList();
        String note =
                fields.find("note").map(value -> withoutToken(value).text()).orElse("");
        fields.find("note").ifPresent(linter::checkInvisible);
        String hash = fields.findIncludingNull("token-hash")
                .map(value -> tokenHash(value, who))
                .orElse("");
        fields.rejectUnknownKeys();
        GrantResource marked = new GrantResource(
                        Grant.newBuilder()
                                .setWho(who)
                                .addAllRules(rules)
                                .setNote(note)
                                .build(),
                        hash)
                .markedBy(set);
        int excess = marked.grant().getNote().getBytes(UTF_8).length - GrantSyntax.MAX_NOTE_BYTES;
        if (excess > 0) {
            throw fields.required("note").invalid("at most " + (note.getBytes(UTF_8).length - excess) + " bytes");
        }
        return marked;
    }

    static QuotaResource quota(YamlValue entry) {
        YamlMapping fields = new YamlMapping(entry);
        String namespace = fields.required("namespace").name(DefinitionReader.MAX_NAME);
        long instances = fields.findIncludingNull("max-instances")
                .map(value -> limit(value, count(value.literal()), "a number above 0"))
                .orElse(0L);
        long bytes = fields.findIncludingNull("max-size")
                .map(value -> limit(value, SizeSyntax.parse(value.literal()).orElse(0), SizeSyntax.EXPECTED))
                .orElse(0L);
        fields.rejectUnknownKeys();
        if (instances == 0 && bytes == 0) {
            throw entry.invalid("max-instances, max-size or both");
        }
        return new QuotaResource(namespace, instances, bytes);
    }

    private static long count(String text) {
        return text.matches("[0-9]{1,18}(\\.0)?") ? Long.parseLong(text.replace(".0", "")) : 0;
    }

    private static long limit(YamlValue value, long limit, String expected) {
        if (limit <= 0 || limit > QuotaResource.MAX_LIMIT) {
            throw value.invalid(expected + ", up to 2^40; omit it for no limit");
        }
        return limit;
    }

    private static long flags(YamlValue value) {
        try {
            return Long.parseUnsignedLong(value.literal().replaceFirst("\\.0$", ""));
        } catch (NumberFormatException e) {
            throw value.invalid("an unsigned 64-bit number");
        }
    }

    private byte[] bytes(YamlValue value) {
        if (value.isNull() || !value.isText()) { // such as "value: #ff0000", or JSON without quotes
            throw value.invalid("text; put it in quotes, and write \"\" for an empty value");
        }
        linter.checkInvisible(value);
        byte[] bytes = value.key().equalsIgnoreCase("value") ? value.text().getBytes(UTF_8) : base64(value);
        if (bytes.length > KeyResource.MAX_VALUE_BYTES) {
            throw new DefinitionException(
                    value.location(), value.key() + ": " + bytes.length + " bytes (expected: at most 512 KiB)");
        }
        return bytes;
    }

    private static byte[] base64(YamlValue value) {
        String text = value.text().replaceAll("\\s", "");
        if (text.length() % 4 != 0 || !text.matches("[A-Za-z0-9+/]*+={0,2}")) {
            throw new DefinitionException(value.location(), "base64: invalid (expected: Base64 with padding)");
        }
        return Base64.getDecoder().decode(text);
    }

    private static Rule rule(YamlValue value) {
        if (!value.isText()) {
            throw value.invalid("a rule without a space after its colon, such as discover:payments");
        }
        Rule rule;
        try {
            rule = Rules.parse(value.literal());
        } catch (IllegalArgumentException e) {
            throw new DefinitionException(value.location(), e.getMessage() + "; inside [ ], put each rule in quotes");
        }
        boolean ofKeys = Rules.LOCK_AND_KEY_VERBS.containsAll(rule.getVerbsList());
        // Keys may contain spaces and commas, so two rules on one line would otherwise be read as one key.
        boolean validName = ofKeys
                ? rule.getService().matches("(?!.*[\\s,][\\w-]+:)[^*\\p{C}]*\\*?")
                        && rule.getService().getBytes(UTF_8).length <= GrantSyntax.MAX_LOCK_OR_KEY_BYTES
                : GrantSyntax.NAMES.matcher(rule.getService()).matches();
        if (!validName
                || !YamlOrJsonParser.invisibleCharacter(rule.getService()).isEmpty()
                || !GrantSyntax.NAMES.matcher(rule.getNamespace()).matches()) {
            throw value.invalid(
                    "one rule for each list item, with valid names of which only the last character may be *");
        }
        if (!GrantSyntax.hasValidScope(
                rule.getVerbsList().contains(Verb.VERB_ADMIN),
                rule.getVerbsList().contains(Verb.VERB_BACKUP),
                rule.getNamespace(),
                rule.getService())) {
            throw value.invalid(GrantSyntax.SCOPE_SYNTAX);
        }
        return rule;
    }

    private static String tokenHash(YamlValue value, String who) {
        if (!who.startsWith("token:") || !value.literal().matches("\\p{XDigit}{64}")) {
            throw new DefinitionException(
                    value.location(),
                    "token-hash: invalid (expected: for token:NAME, the 64 hexadecimal digits that 'token new' prints)");
        }
        return value.literal().toLowerCase(Locale.ROOT);
    }

    private static YamlValue withoutToken(YamlValue value) {
        if (TOKEN.matcher(value.text()).lookingAt()) {
            throw new DefinitionException(
                    value.location(),
                    value.key() + ": a whole token (expected: no secret; a token is named token:NAME)");
        }
        return value;
    }
}
