package io.serviceregistry.cli.command;

import java.util.List;
import picocli.CommandLine;

/** The example that ends the help text of each command. */
final class HelpExamples {
    /** One example per command, in the order of {@code registryctl --help}. */
    private static final List<String> LINES = """
        cluster up
        cluster status --wait
        cluster rolling-restart
        cluster move --port-offset 100
        cluster down --delete-data
        cluster kill leader
        cluster pause n2
        cluster resume n2
        cluster start n2
        register payments --id p1 --endpoint http://p1:80 --keep-alive
        renew payments p1
        update payments p1 --status DRAINING
        deregister payments p1
        apply -f shop-config --prune --dry-run
        export shop-config --set shop --service payments --keys shop/
        export consul-entries --set consul-entries --from-consul http://127.0.0.1:8500 --service node-exporter
        agent --config services.yaml
        kubernetes --cluster prod --allow-cidr 10.20.0.0/16
        discover payments --zone eu-1
        watch payments
        template pay.mustache:pay.conf --reload "nginx -s reload"
        xds bootstrap --client java --zone eu-1 --out xds.json
        services --ns shop
        namespaces
        instance payments p1
        lock nightly-report --try -- ./report.sh
        locks
        session list
        session close 1798291234567901
        kv get config/payments/timeout
        kv put config/payments/timeout 5s
        kv delete --prefix config/payments/
        kv list config/
        kv watch config/
        kv export config/
        kv import consul-export.json
        status 10.0.0.1:7401 10.0.0.2:7401
        override set payments p1 --status DOWN --reason "disk is full"
        override clear payments p1
        override list
        drain --zone eu-1 --for 1h
        undrain --zone eu-1
        weight set payments -l version=2 --share 5
        weight clear payments -l version=2
        weight show payments
        weight list
        quota set team-a --max-instances 5000 --max-size 16MB
        quota clear team-a
        quota list
        losses --zone eu-1c
        hold list
        hold extend --zone eu-1c --for 30m
        hold release payments
        members list
        members add n4 --grpc n4:7401 --peer n4:7701 --raft n4:7601
        members remove n4
        members replace n2
        federation invite east --namespace shop --out west.invitation
        federation connect west --invitation west.invitation
        federation disconnect west
        federation status
        backup save registry.backup
        backup verify registry.backup
        backup resume-locks --skip-wait
        backup inspect registry.backup
        backup import registry.backup --keys config/ --dry-run
        backup salvage registry.backup --config node.yaml
        backup recover registry.backup --config node.yaml
        backup restore registry.backup --config node.yaml
        certs init certs --cluster prod n1=host1 n2=host2 n3=host3
        certs add certs n4=host4,10.0.0.4
        certs replica certs registry.example.com
        certs client certs payments
        certs renew certs
        certs rotate-ca certs prepare
        token new ana --out ana.token --operators operators
        token create pay --allow register:payments --out pay.token
        token list
        token revoke pay
        grant set anonymous --allow discover:payments --for 7d
        grant list
        grant revoke anonymous
        access check
        access close
        access open
        whoami --token-file pay.token
        history payments p1
        debug incident.zip
        consumers payments
        transfer-leadership n2
        upgrade finalize
        chaos --faults 8 --kinds kill,pause
        chaos --services stock --probe http://127.0.0.1:8080/cart --report chaos.html
        version
        completion
        help cluster up
        """.lines().toList();

    private HelpExamples() {}

    /** Adds the examples to a command and all its subcommands. A command group gets the example of its first subcommand. */
    static void addTo(CommandLine command) {
        String names = command.getCommandSpec().qualifiedName().replaceFirst("^registryctl ?", "");
        var usage = command.getCommandSpec().usageMessage();
        LINES.stream()
                .filter(line -> names.isEmpty() || (line + ' ').startsWith(names + ' '))
                .findFirst()
                .ifPresent(line -> usage.footerHeading("%nExample:%n").footer("  registryctl " + line));
        command.getSubcommands().values().forEach(HelpExamples::addTo);
    }
}
