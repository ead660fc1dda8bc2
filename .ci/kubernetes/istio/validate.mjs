// Validates the ServiceEntry in the first argument. The package is generated from the CRDs of Istio 1.29.2, without their CEL rules.
import process from "node:process";
import { ServiceEntry } from "@kubernetes-models/istio/networking.istio.io/v1/ServiceEntry";

new ServiceEntry(JSON.parse(process.argv[2])).validate();
