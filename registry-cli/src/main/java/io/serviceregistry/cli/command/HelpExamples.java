package io.serviceregistry.cli.command;

import io.serviceregistry.cli.command.common.CliCommand;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** The examples with which the help of each command begins. */
final class HelpExamples {
    private static final String PROGRAM = "registryctl ";

    /** The help of a command group lists all of its subcommands anyway. */
    private static final int MAX_GROUP_EXAMPLES = 3;

    private static final List<String> FIRST_STEPS = List.of(
            "cluster up",
            "register payments --id p1 --endpoint http://p1:80 --ttl 5m",
            "discover payments",
            "help register");

    /**
     * The examples of all commands, the most common use first. A comment explains the example below it, and an indented line continues the
     * one above it. A command with a long help page needs several examples.
     */
    private static final List<String> LINES = """
        # Start three nodes on this machine.
        cluster up
        # Start them with TLS and access control.
        cluster up --secure
        # Also serve DNS, xDS, and the Consul and Eureka APIs.
        cluster up --all-apis
        # Prepare a secure cluster on three machines.
        cluster init prod n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3
        # Prepare another node for it.
        cluster init prod n4=10.0.0.4
        # Create the cluster after its nodes have started.
        cluster bootstrap prod
        cluster status --wait
        # Restart the local cluster.
        cluster rolling-restart
        # Roll out a new image to the Compose project in this directory.
        cluster rolling-restart --compose --recreate
        cluster move --port-offset 100
        cluster down --delete-data
        cluster kill leader
        cluster pause n2
        cluster resume n2
        cluster start n2
        # Keep an instance registered until you press Ctrl-C.
        register payments --id p1 --endpoint http://p1:80 --keep-alive
        # Keep it registered for as long as a program runs.
        register web --id w1 --endpoint http://10.0.0.7:8000 \\
            --keep-alive -- gunicorn --bind 0.0.0.0:8000 app:app
        # Register a database permanently, and let the cluster check it.
        register db --id db1 --endpoint tcp://10.0.0.9:5432 \\
            --ttl none --probe tcp
        renew payments p1
        # Report that an instance is shutting down.
        update payments p1 --status DRAINING
        # Replace its metadata.
        update payments p1 --meta version=2 --meta team=shop
        deregister payments p1
        # See which instances a retired service has left, and then remove them.
        deregister reports --all --dry-run
        deregister reports --all --yes
        # Show what would change, including deletions.
        apply -f shop-config --prune --dry-run
        # Make these changes.
        apply -f shop-config --prune
        # Export one service, and the keys with a prefix.
        export shop-config --set shop --service payments --keys shop/
        # Export a service of a Consul cluster.
        export consul-entries --set consul-entries \\
            --from-consul http://127.0.0.1:8500 --service node-exporter
        # Register and check the services that a file defines.
        agent --config services.yaml
        # Only validate the file.
        agent --config services.yaml --validate
        # Replace the Consul agent of this host.
        agent --address n1:7401,n2:7401 --consul-config /etc/consul.d
        # Register the pods of annotated Services.
        kubernetes --cluster prod
        # Also let pods call the instances in a network outside Kubernetes.
        kubernetes --cluster prod --allow-cidr 10.20.0.0/16
        # List the healthy instances.
        discover payments
        # Prefer those in one zone.
        discover payments --zone eu-1
        # List the instances of one version, whatever their status.
        discover payments -l version=2 --all
        # Wait for three healthy instances.
        discover payments --wait 2m --min-healthy 3
        # Find forgotten instances in all namespaces.
        discover --unchecked -n '*'
        # Watch one service.
        watch payments
        # Print each change in a namespace as a line of JSON.
        watch --ns shop --all -o json
        # Run a command with the instances, whenever they change.
        watch payments --exec 'jq .healthy'
        # Keep a file up to date, and reload nginx after each change.
        template pay.mustache:pay.conf --reload 'nginx -s reload'
        # Render it once.
        template pay.mustache:pay.conf --once
        # Write the file for a Java gRPC client in one zone.
        xds bootstrap --client java --zone eu-1 --out xds.json
        # Write the file for Envoy.
        xds bootstrap --client envoy --out envoy.json
        # List the services of the default namespace.
        services
        # List those of another namespace, even if there is no leader.
        services --ns shop --consistency local
        namespaces
        # See what a team has left behind, and then remove it.
        namespaces delete shop --dry-run
        namespaces delete shop --yes
        # Find out why an instance gets no calls.
        instance payments p1
        # Print all of its fields as JSON.
        instance payments p1 -o json
        # Wait for the lock, and then run a script.
        lock nightly-report -- ./report.sh
        # Exit with 8 instead if the lock is held.
        lock nightly-report --try -- ./report.sh
        locks
        session list
        session close 1798291234567901
        kv get config/payments/timeout
        # Store a text.
        kv put config/payments/timeout 5s
        # Store a file, unless the key exists.
        kv put config/payments/rules --file rules.json --if-revision 0
        # Delete one key.
        kv delete config/payments/timeout
        # List the keys that deleting a prefix would remove.
        kv delete --prefix config/payments/ --dry-run
        kv list config/
        kv watch config/
        kv export config/
        kv import consul-export.json
        status 10.0.0.1:7401 10.0.0.2:7401
        # Mark one instance as down.
        override set payments p1 --status DOWN --reason 'disk is full'
        # Take a host out of service for two hours.
        override set --host 10.0.0.7 --status OUT_OF_SERVICE --for 2h
        # Clear the override of one instance.
        override clear payments p1
        # Clear the override of a host.
        override clear --host 10.0.0.7
        override list
        # Drain one instance.
        drain payments p1 --reason 'disk swap'
        # Show what draining a zone would do.
        drain --zone eu-1 --dry-run
        # Drain it for an hour, unless a service would have no instance left.
        drain --zone eu-1 --for 1h
        # Send calls to one instance again.
        undrain payments p1
        # End the drain of a zone.
        undrain --zone eu-1
        # Send 5% of the calls to a new version.
        weight set payments -l version=2 --share 5
        # Roll back: send it no calls.
        weight set payments -l version=2 --share 0 --for never
        # Relieve one instance for an hour.
        weight set payments p1 --weight 20 --for 1h
        weight clear payments -l version=2
        weight show payments
        weight list
        quota set team-a --max-instances 5000 --max-size 16MB
        quota clear team-a
        quota list
        # List the losses in all zones.
        losses
        # List those in one zone.
        losses --zone eu-1c
        hold list
        hold extend --zone eu-1c --for 30m
        hold release payments
        members list
        members add n4=10.0.0.4
        members remove n4
        members replace n2
        # Allow the cluster east to mirror a namespace.
        federation invite east --namespace shop --out west.invitation
        # Allow it to mirror only one service.
        federation invite east --namespace shop --service payments
        # Mirror the namespaces that an invitation names.
        federation connect west --invitation west.invitation
        # Make an existing link the first choice for failover.
        federation connect west --priority 1
        federation disconnect west
        federation status
        # Save a backup with every acknowledged write.
        backup save registry.backup
        # Save the data of one node, even if the cluster has no leader.
        backup save n1.backup --address n1:7401 --consistency local
        backup verify registry.backup
        backup resume-locks --skip-wait
        backup inspect registry.backup
        # Show which keys with a prefix would be created.
        backup import registry.backup --keys config/ --dry-run
        # Bring back the permanent instances of a service.
        backup import registry.backup --service payments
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
        # Let a service register itself.
        token create pay --allow register:payments --out pay.token
        # Allow lookups in all namespaces for 90 days.
        token create monitor --allow 'discover:*/*' --for 90d
        token rotate pay --overlap 24h --out pay.token --force
        token list
        token revoke pay
        # Let callers without a token look up one service for a week.
        grant set anonymous --allow discover:payments --for 7d
        # Let a group of your identity provider operate a namespace.
        grant set jwt:shop-team --allow 'discover,operate:shop/*'
        grant list
        grant revoke anonymous
        access check
        access close
        access open
        # Sign in to a cluster with TLS.
        login --address registry.example.com:7401 --ca ca.pem
        # Sign in at an identity provider that has a private CA.
        login --provider-ca company-ca.pem
        logout --all
        whoami --token-file pay.token
        # Show the changes of one instance.
        history payments p1
        # Show the changes in a zone in the last two hours.
        history --zone eu-1c --since 2h
        debug incident.zip
        consumers payments
        top
        transfer-leadership n2
        upgrade finalize
        # Test your application: hit its Compose service stock while calling it.
        chaos --services stock --probe http://127.0.0.1:8080/cart \\
            --report chaos.html
        # Test only the registry, by killing and pausing its nodes.
        chaos --faults 8 --kinds kill,pause
        version
        completion
        help cluster up
        help --all
        """.lines().toList();

    private HelpExamples() {}

    /** Returns the lines of a command's examples, as they would be typed into a shell. */
    static List<String> of(CommandSpec command) {
        if (command.parent() == null) {
            return FIRST_STEPS.stream().map(line -> PROGRAM + line).toList();
        }
        if (command.subcommands().isEmpty() || command.userObject() instanceof CliCommand) {
            return examplesOf(command).stream().flatMap(List::stream).toList();
        }
        return command.subcommands().values().stream()
                .flatMap(child -> examplesOf(child.getCommandSpec()).stream().limit(1))
                .limit(MAX_GROUP_EXAMPLES)
                .flatMap(List::stream)
                .filter(line -> !line.startsWith("#"))
                .toList();
    }

    private static List<List<String>> examplesOf(CommandSpec command) {
        List<List<String>> examples = new ArrayList<>();
        List<String> example = new ArrayList<>();
        for (String line : LINES) {
            boolean isComment = line.startsWith("#");
            example.add(isComment || line.startsWith(" ") ? line : PROGRAM + line);
            if (!isComment && !line.endsWith("\\")) {
                if (example.stream().anyMatch(each -> (each + ' ').startsWith(command.qualifiedName() + ' '))) {
                    examples.add(example);
                }
                example = new ArrayList<>();
            }
        }
        return examples;
    }
}
