/// <reference types="node" />
import type {EventEmitter} from 'node:events';
import type {Server} from 'node:http';
import type {Http2SecureServer, Http2Server} from 'node:http2';

/** Files are reloaded if they change. */
export interface ClientOptions {
  /** The HTTP URLs of the nodes. Default: `REGISTRY_URLS`, then the local cluster. */
  urls?: string | readonly string[];
  /** Default: `REGISTRY_NAMESPACE`, then `default`. */
  namespace?: string;
  /** Default: `REGISTRY_TOKEN`. */
  token?: string;
  /** Default: `REGISTRY_TOKEN_FILE`. */
  tokenFile?: string;
  /** Default: `REGISTRY_CA`, then the CAs that Node.js trusts. */
  caFile?: string;
  /** The client certificate for mTLS. Default: `REGISTRY_CERT`. */
  certFile?: string;
  /** Default: `REGISTRY_KEY`, then `certFile`. */
  keyFile?: string;
  /** Names this client in the lists of consumers. Default: `REGISTRY_REPORTED_SERVICE`, then the first service that it registers. */
  reportedService?: string;
  /** Receives lasting failures and recoveries. Default: `console`. */
  logger?: {info(message: string): void; warn(message: string): void};
}

export interface Abortable {
  signal?: AbortSignal;
}

export interface InstanceUpdate {
  /** Default: `UP`. */
  status?: 'STARTING' | 'UP' | 'DOWN' | 'OUT_OF_SERVICE' | 'DRAINING';
  /** 1 to 1,000,000. Default: 100. */
  weight?: number;
  /** An update replaces all entries. */
  metadata?: Readonly<Record<string, string>>;
}

export interface InstanceSpec extends InstanceUpdate {
  service: string;
  /** The address at which callers reach the instance. */
  uri: string;
  /** Default: the host and port of `uri`. */
  id?: string;
  zone?: string;
  tags?: readonly string[];
  /** The tags that the instance claims. The registry gives each to one passing instance at a time. */
  exclusiveTags?: readonly string[];
  /** Further addresses, by name. */
  endpoints?: Readonly<Record<string, string>>;
  /** Default: 15,000. */
  ttlMs?: number;
  /** The time over which callers raise the instance's share of calls to its full weight. */
  warmupMs?: number;
}

export interface ServerSpec extends Omit<InstanceSpec, 'uri'> {
  /** Default: the address on which the server listens, which must then not be a wildcard. */
  uri?: string;
}

export interface Instance {
  readonly id: string;
  /** The address of the first endpoint, or an empty string if there is none. */
  readonly uri: string;
  readonly endpoints: readonly {readonly name: string; readonly uri: string}[];
  readonly status: string;
  readonly healthy: boolean;
  /** True if the lease has expired, but self-preservation retains the instance. */
  readonly held: boolean;
  readonly weight: number;
  readonly zone: string;
  readonly tags: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
  readonly leaseId: string;
}

export class RegistryError extends Error {
  /** A stable name, such as `PERMISSION_DENIED`, `NO_INSTANCE`, or `UNREACHABLE` if no node responded. */
  readonly reason: string;
  /** True if another node, or a later attempt, may succeed without a change by an operator. */
  readonly transient: boolean;
}

/**
 * A client of the registry. Its registrations and views keep the process alive. Invalid arguments cause a `TypeError`. A service is in
 * the client's namespace, unless it is named as `NAMESPACE/SERVICE`.
 */
export class Client {
  constructor(options?: ClientOptions);
  /** Starts to keep an instance registered. */
  register(spec: InstanceSpec): Registration;
  /**
   * Keeps a server registered from the time that it listens. After `signal` is aborted, drains the instance, closes the server,
   * waits up to 30 seconds for open requests, deregisters, and resolves. Closes the server and rejects if `spec` is invalid.
   * The workers of PM2 or `node:cluster` share one registration, which only the last one drains.
   */
  serve(server: Server | Http2Server | Http2SecureServer, spec: ServerSpec, options?: Abortable): Promise<void>;
  /** Starts to watch a service. Choices prefer `zone`. With `passingOnly`, it has only the instances whose status is `UP`. */
  view(service: string, options?: {selector?: string; zone?: string; passingOnly?: boolean}): View;
  /** Returns the instances that should get traffic. Needs a quorum, unlike a view. Fails after ten seconds. */
  lookup(service: string, options?: {selector?: string; passingOnly?: boolean} & Abortable): Promise<Instance[]>;
  /** Drains and deregisters all instances, and then closes all views. */
  close(): Promise<void>;
}

export type RegistrationState = 'registering' | 'registered' | 'replaced' | 'rejected' | 'closed';

export interface Registration extends EventEmitter<{change: [state: RegistrationState]}> {
  readonly state: RegistrationState;
  readonly leaseId: string;
  /** The cause of the current failure, if any. */
  readonly error: RegistryError | undefined;
  /** Resolves once the instance is registered with all updates. Rejects if the registry denies or rejects the request. */
  ready(options?: Abortable): Promise<void>;
  /** Changes the given fields, and waits as `ready` does. The update is retried even if the promise rejects. */
  update(changes: InstanceUpdate, options?: Abortable): Promise<void>;
  /** Sets the status `DRAINING`, and waits until callers have had time to notice: two to five seconds. */
  drain(): Promise<void>;
  /**
   * Drains the instance, and deregisters it. If that fails for five seconds, the lease is left to expire. It reports a crash if a
   * handler of `uncaughtException` calls it, or if `process.exitCode` is that of a failure.
   */
  close(): Promise<void>;
  /** Deregisters the instance at once, as a loss. The history of its service shows the reason. */
  closeAsCrashed(reason: string): Promise<void>;
}

/** The instance for one call. Report the result, so that failing instances are ejected. */
export interface Choice {
  readonly instance: Instance;
  succeeded(): void;
  failed(): void;
}

export interface CallOptions {
  /** If false, the function is called only once. Default: true. */
  repeat?: boolean;
}

export interface FetchOptions extends Omit<RequestInit, 'body' | 'dispatcher' | 'duplex'> {
  body?: RequestInit['body'] | AsyncIterable<Uint8Array>;
  /** An `Agent` of undici. */
  dispatcher?: object;
  duplex?: 'half';
}

export interface View extends EventEmitter<{change: [instances: Instance[]]}> {
  /** The instances that should get traffic, sorted by id. They stay available during an outage. */
  readonly instances: Instance[];
  /** True if the view may be missing changes. */
  readonly stale: boolean;
  /** The cause of the current failure, if any. */
  readonly error: RegistryError | undefined;
  /** Resolves after the first snapshot. Rejects if the registry denies or rejects the watch. */
  ready(options?: Abortable): Promise<void>;
  /** Chooses an instance whose id is not in `exclude`, or throws with the reason `NO_INSTANCE`. */
  choose(exclude?: readonly string[]): Choice;
  /**
   * Waits up to ten seconds for the first snapshot, calls `request` with a chosen instance, and reports the result. If no
   * connection was made, up to two other instances are tried, unless the request had a stream or a multipart body. `request`
   * must therefore send only one request.
   */
  call<T>(request: (instance: Instance) => Promise<T>, options?: CallOptions & Abortable): Promise<T>;
  /**
   * Fetches a path, which starts with a slash. Fails over like `call`, but with any body. `redirect` defaults to `manual`;
   * with `follow`, there is no failover.
   */
  fetch(path: string, init?: FetchOptions): Promise<Response>;
  /** Stops the updates. The view keeps its last instances. */
  close(): void;
}
