/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import * as $protobuf from "@konsul/rpc/protobuf";

// Common aliases
const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError;

// Exported root namespace
const $root = $protobuf.roots["_konsul_replicator_replication"] || ($protobuf.roots["_konsul_replicator_replication"] = {});

export const konsul = $root.konsul = (() => {

    /**
     * Namespace konsul.
     * @exports konsul
     * @namespace
     */
    const konsul = {};

    konsul.federation = (function() {

        /**
         * Namespace federation.
         * @memberof konsul
         * @namespace
         */
        const federation = {};

        federation.Message = (function() {

            /**
             * Properties of a Message.
             * @typedef {Object} konsul.federation.Message.$Properties
             * @property {konsul.federation.Beat.$Properties|null} [beat] Message beat
             * @property {konsul.federation.Ask.$Properties|null} [ask] Message ask
             * @property {konsul.federation.Stranger.$Properties|null} [stranger] Message stranger
             * @property {konsul.federation.Join.$Properties|null} [join] Message join
             * @property {konsul.federation.Joined.$Properties|null} [joined] Message joined
             * @property {konsul.federation.ReplicationRequest.$Properties|null} [pull] Message pull
             * @property {konsul.federation.ReplicationResponse.$Properties|null} [answer] Message answer
             * @property {konsul.federation.Prove.$Properties|null} [prove] Message prove
             * @property {konsul.federation.Proof.$Properties|null} [proof] Message proof
             * @property {konsul.federation.GroupMessages.$Properties|null} [group] Message group
             * @property {"beat"|"ask"|"stranger"|"join"|"joined"|"pull"|"answer"|"prove"|"proof"|"group"} [body] Message body
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Message.
             * @memberof konsul.federation
             * @interface IMessage
             * @augments konsul.federation.Message.$Properties
             * @deprecated Use konsul.federation.Message.$Properties instead.
             */

            /**
             * Narrowed shape of a Message.
             * @typedef {{
             *   beat?: konsul.federation.Beat.$Shape|null;
             *   ask?: konsul.federation.Ask.$Shape|null;
             *   stranger?: konsul.federation.Stranger.$Shape|null;
             *   join?: konsul.federation.Join.$Shape|null;
             *   joined?: konsul.federation.Joined.$Shape|null;
             *   pull?: konsul.federation.ReplicationRequest.$Shape|null;
             *   answer?: konsul.federation.ReplicationResponse.$Shape|null;
             *   prove?: konsul.federation.Prove.$Shape|null;
             *   proof?: konsul.federation.Proof.$Shape|null;
             *   group?: konsul.federation.GroupMessages.$Shape|null;
             *   $unknowns?: Array.<Uint8Array>;
             * } & (
             *   ({ body?: undefined; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "beat"; beat: konsul.federation.Beat.$Shape; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "ask"; beat?: null; ask: konsul.federation.Ask.$Shape; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "stranger"; beat?: null; ask?: null; stranger: konsul.federation.Stranger.$Shape; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "join"; beat?: null; ask?: null; stranger?: null; join: konsul.federation.Join.$Shape; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "joined"; beat?: null; ask?: null; stranger?: null; join?: null; joined: konsul.federation.Joined.$Shape; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "pull"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull: konsul.federation.ReplicationRequest.$Shape; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "answer"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer: konsul.federation.ReplicationResponse.$Shape; prove?: null; proof?: null; group?: null }|{ body?: "prove"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove: konsul.federation.Prove.$Shape; proof?: null; group?: null }|{ body?: "proof"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof: konsul.federation.Proof.$Shape; group?: null }|{ body?: "group"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group: konsul.federation.GroupMessages.$Shape })
             * )} konsul.federation.Message.$Shape
             */

            /**
             * Constructs a new Message.
             * @memberof konsul.federation
             * @classdesc Represents a Message.
             * @constructor
             * @param {konsul.federation.Message.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Message = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Message beat.
             * @member {konsul.federation.Beat.$Properties|null|undefined} beat
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.beat = null;

            /**
             * Message ask.
             * @member {konsul.federation.Ask.$Properties|null|undefined} ask
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.ask = null;

            /**
             * Message stranger.
             * @member {konsul.federation.Stranger.$Properties|null|undefined} stranger
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.stranger = null;

            /**
             * Message join.
             * @member {konsul.federation.Join.$Properties|null|undefined} join
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.join = null;

            /**
             * Message joined.
             * @member {konsul.federation.Joined.$Properties|null|undefined} joined
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.joined = null;

            /**
             * Message pull.
             * @member {konsul.federation.ReplicationRequest.$Properties|null|undefined} pull
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.pull = null;

            /**
             * Message answer.
             * @member {konsul.federation.ReplicationResponse.$Properties|null|undefined} answer
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.answer = null;

            /**
             * Message prove.
             * @member {konsul.federation.Prove.$Properties|null|undefined} prove
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.prove = null;

            /**
             * Message proof.
             * @member {konsul.federation.Proof.$Properties|null|undefined} proof
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.proof = null;

            /**
             * Message group.
             * @member {konsul.federation.GroupMessages.$Properties|null|undefined} group
             * @memberof konsul.federation.Message
             * @instance
             */
            Message.prototype.group = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            /**
             * Message body.
             * @member {"beat"|"ask"|"stranger"|"join"|"joined"|"pull"|"answer"|"prove"|"proof"|"group"|undefined} body
             * @memberof konsul.federation.Message
             * @instance
             */
            $Object.defineProperty(Message.prototype, "body", {
                get: $util.oneOfGetter($oneOfFields = ["beat", "ask", "stranger", "join", "joined", "pull", "answer", "prove", "proof", "group"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new Message instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Message
             * @static
             * @param {konsul.federation.Message.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Message} Message instance
             * @type {{
             *   (properties: konsul.federation.Message.$Shape): konsul.federation.Message & konsul.federation.Message.$Shape;
             *   (properties?: konsul.federation.Message.$Properties): konsul.federation.Message;
             * }}
             */
            Message.create = function(properties) {
                return new Message(properties);
            };

            /**
             * Encodes the specified Message message. Does not implicitly {@link konsul.federation.Message.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Message
             * @static
             * @param {konsul.federation.Message.$Properties} message Message message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Message.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.beat != null && $Object.hasOwnProperty.call(message, "beat"))
                    $root.konsul.federation.Beat.encode(message.beat, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.ask != null && $Object.hasOwnProperty.call(message, "ask"))
                    $root.konsul.federation.Ask.encode(message.ask, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.stranger != null && $Object.hasOwnProperty.call(message, "stranger"))
                    $root.konsul.federation.Stranger.encode(message.stranger, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.join != null && $Object.hasOwnProperty.call(message, "join"))
                    $root.konsul.federation.Join.encode(message.join, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.joined != null && $Object.hasOwnProperty.call(message, "joined"))
                    $root.konsul.federation.Joined.encode(message.joined, writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.pull != null && $Object.hasOwnProperty.call(message, "pull"))
                    $root.konsul.federation.ReplicationRequest.encode(message.pull, writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.answer != null && $Object.hasOwnProperty.call(message, "answer"))
                    $root.konsul.federation.ReplicationResponse.encode(message.answer, writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                if (message.prove != null && $Object.hasOwnProperty.call(message, "prove"))
                    $root.konsul.federation.Prove.encode(message.prove, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.proof != null && $Object.hasOwnProperty.call(message, "proof"))
                    $root.konsul.federation.Proof.encode(message.proof, writer.uint32(/* id 9, wireType 2 =*/74).fork(), _depth + 1).ldelim();
                if (message.group != null && $Object.hasOwnProperty.call(message, "group"))
                    $root.konsul.federation.GroupMessages.encode(message.group, writer.uint32(/* id 10, wireType 2 =*/82).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Message message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Message
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Message & konsul.federation.Message.$Shape} Message
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Message.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Message();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.beat = $root.konsul.federation.Beat.decode(reader, reader.size(), $undefined, _depth + 1, message.beat);
                            message.body = "beat";
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.ask = $root.konsul.federation.Ask.decode(reader, reader.size(), $undefined, _depth + 1, message.ask);
                            message.body = "ask";
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.stranger = $root.konsul.federation.Stranger.decode(reader, reader.size(), $undefined, _depth + 1, message.stranger);
                            message.body = "stranger";
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.join = $root.konsul.federation.Join.decode(reader, reader.size(), $undefined, _depth + 1, message.join);
                            message.body = "join";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.joined = $root.konsul.federation.Joined.decode(reader, reader.size(), $undefined, _depth + 1, message.joined);
                            message.body = "joined";
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.pull = $root.konsul.federation.ReplicationRequest.decode(reader, reader.size(), $undefined, _depth + 1, message.pull);
                            message.body = "pull";
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            message.answer = $root.konsul.federation.ReplicationResponse.decode(reader, reader.size(), $undefined, _depth + 1, message.answer);
                            message.body = "answer";
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.prove = $root.konsul.federation.Prove.decode(reader, reader.size(), $undefined, _depth + 1, message.prove);
                            message.body = "prove";
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.proof = $root.konsul.federation.Proof.decode(reader, reader.size(), $undefined, _depth + 1, message.proof);
                            message.body = "proof";
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            message.group = $root.konsul.federation.GroupMessages.decode(reader, reader.size(), $undefined, _depth + 1, message.group);
                            message.body = "group";
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Message;
        })();

        federation.Version = (function() {

            /**
             * Properties of a Version.
             * @typedef {Object} konsul.federation.Version.$Properties
             * @property {Uint8Array|null} [run] Version run
             * @property {number|null} [index] Version index
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Version.
             * @memberof konsul.federation
             * @interface IVersion
             * @augments konsul.federation.Version.$Properties
             * @deprecated Use konsul.federation.Version.$Properties instead.
             */

            /**
             * Shape of a Version.
             * @typedef {konsul.federation.Version.$Properties} konsul.federation.Version.$Shape
             */

            /**
             * Constructs a new Version.
             * @memberof konsul.federation
             * @classdesc Represents a Version.
             * @constructor
             * @param {konsul.federation.Version.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Version = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Version run.
             * @member {Uint8Array} run
             * @memberof konsul.federation.Version
             * @instance
             */
            Version.prototype.run = $util.newBuffer([]);

            /**
             * Version index.
             * @member {number} index
             * @memberof konsul.federation.Version
             * @instance
             */
            Version.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Creates a new Version instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Version
             * @static
             * @param {konsul.federation.Version.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Version} Version instance
             * @type {{
             *   (properties: konsul.federation.Version.$Shape): konsul.federation.Version & konsul.federation.Version.$Shape;
             *   (properties?: konsul.federation.Version.$Properties): konsul.federation.Version;
             * }}
             */
            Version.create = function(properties) {
                return new Version(properties);
            };

            /**
             * Encodes the specified Version message. Does not implicitly {@link konsul.federation.Version.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Version
             * @static
             * @param {konsul.federation.Version.$Properties} message Version message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Version.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.run != null && $Object.hasOwnProperty.call(message, "run") && message.run.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.run);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Version message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Version
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Version & konsul.federation.Version.$Shape} Version
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Version.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Version();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.run = value;
                            else
                                delete message.run;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Version;
        })();

        federation.Position = (function() {

            /**
             * Properties of a Position.
             * @typedef {Object} konsul.federation.Position.$Properties
             * @property {Uint8Array|null} [run] Position run
             * @property {number|null} [index] Position index
             * @property {string|null} [key] Position key
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Position.
             * @memberof konsul.federation
             * @interface IPosition
             * @augments konsul.federation.Position.$Properties
             * @deprecated Use konsul.federation.Position.$Properties instead.
             */

            /**
             * Shape of a Position.
             * @typedef {konsul.federation.Position.$Properties} konsul.federation.Position.$Shape
             */

            /**
             * Constructs a new Position.
             * @memberof konsul.federation
             * @classdesc Represents a Position.
             * @constructor
             * @param {konsul.federation.Position.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Position = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Position run.
             * @member {Uint8Array} run
             * @memberof konsul.federation.Position
             * @instance
             */
            Position.prototype.run = $util.newBuffer([]);

            /**
             * Position index.
             * @member {number} index
             * @memberof konsul.federation.Position
             * @instance
             */
            Position.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Position key.
             * @member {string|null|undefined} key
             * @memberof konsul.federation.Position
             * @instance
             */
            Position.prototype.key = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(Position.prototype, "_key", {
                get: $util.oneOfGetter($oneOfFields = ["key"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new Position instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Position
             * @static
             * @param {konsul.federation.Position.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Position} Position instance
             * @type {{
             *   (properties: konsul.federation.Position.$Shape): konsul.federation.Position & konsul.federation.Position.$Shape;
             *   (properties?: konsul.federation.Position.$Properties): konsul.federation.Position;
             * }}
             */
            Position.create = function(properties) {
                return new Position(properties);
            };

            /**
             * Encodes the specified Position message. Does not implicitly {@link konsul.federation.Position.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Position
             * @static
             * @param {konsul.federation.Position.$Properties} message Position message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Position.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.run != null && $Object.hasOwnProperty.call(message, "run") && message.run.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.run);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key"))
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.key);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Position message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Position
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Position & konsul.federation.Position.$Shape} Position
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Position.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Position();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.run = value;
                            else
                                delete message.run;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.key = reader.stringVerify();
                            message._key = "key";
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Position;
        })();

        federation.Claim = (function() {

            /**
             * Properties of a Claim.
             * @typedef {Object} konsul.federation.Claim.$Properties
             * @property {number|null} [cuts] Claim cuts
             * @property {number|null} [epoch] Claim epoch
             * @property {string|null} [primary] Claim primary
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Claim.
             * @memberof konsul.federation
             * @interface IClaim
             * @augments konsul.federation.Claim.$Properties
             * @deprecated Use konsul.federation.Claim.$Properties instead.
             */

            /**
             * Shape of a Claim.
             * @typedef {konsul.federation.Claim.$Properties} konsul.federation.Claim.$Shape
             */

            /**
             * Constructs a new Claim.
             * @memberof konsul.federation
             * @classdesc Represents a Claim.
             * @constructor
             * @param {konsul.federation.Claim.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Claim = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Claim cuts.
             * @member {number} cuts
             * @memberof konsul.federation.Claim
             * @instance
             */
            Claim.prototype.cuts = 0;

            /**
             * Claim epoch.
             * @member {number} epoch
             * @memberof konsul.federation.Claim
             * @instance
             */
            Claim.prototype.epoch = 0;

            /**
             * Claim primary.
             * @member {string} primary
             * @memberof konsul.federation.Claim
             * @instance
             */
            Claim.prototype.primary = "";

            /**
             * Creates a new Claim instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Claim
             * @static
             * @param {konsul.federation.Claim.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Claim} Claim instance
             * @type {{
             *   (properties: konsul.federation.Claim.$Shape): konsul.federation.Claim & konsul.federation.Claim.$Shape;
             *   (properties?: konsul.federation.Claim.$Properties): konsul.federation.Claim;
             * }}
             */
            Claim.create = function(properties) {
                return new Claim(properties);
            };

            /**
             * Encodes the specified Claim message. Does not implicitly {@link konsul.federation.Claim.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Claim
             * @static
             * @param {konsul.federation.Claim.$Properties} message Claim message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Claim.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.cuts != null && $Object.hasOwnProperty.call(message, "cuts") && message.cuts !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.cuts);
                if (message.epoch != null && $Object.hasOwnProperty.call(message, "epoch") && message.epoch !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.epoch);
                if (message.primary != null && $Object.hasOwnProperty.call(message, "primary") && message.primary !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.primary);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Claim message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Claim
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Claim & konsul.federation.Claim.$Shape} Claim
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Claim.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Claim();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.cuts = value;
                            else
                                delete message.cuts;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.epoch = value;
                            else
                                delete message.epoch;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.primary = value;
                            else
                                delete message.primary;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Claim;
        })();

        federation.Run = (function() {

            /**
             * Properties of a Run.
             * @typedef {Object} konsul.federation.Run.$Properties
             * @property {Uint8Array|null} [run] Run run
             * @property {konsul.federation.Claim.$Properties|null} [claim] Run claim
             * @property {number|null} [start] Run start
             * @property {number|null} [end] Run end
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Run.
             * @memberof konsul.federation
             * @interface IRun
             * @augments konsul.federation.Run.$Properties
             * @deprecated Use konsul.federation.Run.$Properties instead.
             */

            /**
             * Shape of a Run.
             * @typedef {konsul.federation.Run.$Properties} konsul.federation.Run.$Shape
             */

            /**
             * Constructs a new Run.
             * @memberof konsul.federation
             * @classdesc Represents a Run.
             * @constructor
             * @param {konsul.federation.Run.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Run = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Run run.
             * @member {Uint8Array} run
             * @memberof konsul.federation.Run
             * @instance
             */
            Run.prototype.run = $util.newBuffer([]);

            /**
             * Run claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.Run
             * @instance
             */
            Run.prototype.claim = null;

            /**
             * Run start.
             * @member {number} start
             * @memberof konsul.federation.Run
             * @instance
             */
            Run.prototype.start = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Run end.
             * @member {number} end
             * @memberof konsul.federation.Run
             * @instance
             */
            Run.prototype.end = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Creates a new Run instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Run
             * @static
             * @param {konsul.federation.Run.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Run} Run instance
             * @type {{
             *   (properties: konsul.federation.Run.$Shape): konsul.federation.Run & konsul.federation.Run.$Shape;
             *   (properties?: konsul.federation.Run.$Properties): konsul.federation.Run;
             * }}
             */
            Run.create = function(properties) {
                return new Run(properties);
            };

            /**
             * Encodes the specified Run message. Does not implicitly {@link konsul.federation.Run.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Run
             * @static
             * @param {konsul.federation.Run.$Properties} message Run message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Run.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.run != null && $Object.hasOwnProperty.call(message, "run") && message.run.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.run);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.start != null && $Object.hasOwnProperty.call(message, "start") && (typeof message.start === "object" ? message.start.low || message.start.high : message.start !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.start);
                if (message.end != null && $Object.hasOwnProperty.call(message, "end") && (typeof message.end === "object" ? message.end.low || message.end.high : message.end !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.end);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Run message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Run
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Run & konsul.federation.Run.$Shape} Run
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Run.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Run();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.run = value;
                            else
                                delete message.run;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.start = value;
                            else
                                delete message.start;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.end = value;
                            else
                                delete message.end;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Run;
        })();

        federation.FederationRecord = (function() {

            /**
             * Properties of a FederationRecord.
             * @typedef {Object} konsul.federation.FederationRecord.$Properties
             * @property {string|null} [id] FederationRecord id
             * @property {konsul.federation.Claim.$Properties|null} [claim] FederationRecord claim
             * @property {Array.<string>|null} [members] FederationRecord members
             * @property {Array.<string>|null} [gone] FederationRecord gone
             * @property {Array.<string>|null} [secrets] FederationRecord secrets
             * @property {number|null} [groupGeneration] FederationRecord groupGeneration
             * @property {string|null} [groupId] FederationRecord groupId
             * @property {konsul.federation.Home.$Properties|null} [home] FederationRecord home
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a FederationRecord.
             * @memberof konsul.federation
             * @interface IFederationRecord
             * @augments konsul.federation.FederationRecord.$Properties
             * @deprecated Use konsul.federation.FederationRecord.$Properties instead.
             */

            /**
             * Shape of a FederationRecord.
             * @typedef {konsul.federation.FederationRecord.$Properties} konsul.federation.FederationRecord.$Shape
             */

            /**
             * Constructs a new FederationRecord.
             * @memberof konsul.federation
             * @classdesc Represents a FederationRecord.
             * @constructor
             * @param {konsul.federation.FederationRecord.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const FederationRecord = function (properties) {
                this.members = [];
                this.gone = [];
                this.secrets = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * FederationRecord id.
             * @member {string} id
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.id = "";

            /**
             * FederationRecord claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.claim = null;

            /**
             * FederationRecord members.
             * @member {Array.<string>} members
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.members = $util.emptyArray;

            /**
             * FederationRecord gone.
             * @member {Array.<string>} gone
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.gone = $util.emptyArray;

            /**
             * FederationRecord secrets.
             * @member {Array.<string>} secrets
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.secrets = $util.emptyArray;

            /**
             * FederationRecord groupGeneration.
             * @member {number} groupGeneration
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.groupGeneration = 0;

            /**
             * FederationRecord groupId.
             * @member {string} groupId
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.groupId = "";

            /**
             * FederationRecord home.
             * @member {konsul.federation.Home.$Properties|null|undefined} home
             * @memberof konsul.federation.FederationRecord
             * @instance
             */
            FederationRecord.prototype.home = null;

            /**
             * Creates a new FederationRecord instance using the specified properties.
             * @function create
             * @memberof konsul.federation.FederationRecord
             * @static
             * @param {konsul.federation.FederationRecord.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.FederationRecord} FederationRecord instance
             * @type {{
             *   (properties: konsul.federation.FederationRecord.$Shape): konsul.federation.FederationRecord & konsul.federation.FederationRecord.$Shape;
             *   (properties?: konsul.federation.FederationRecord.$Properties): konsul.federation.FederationRecord;
             * }}
             */
            FederationRecord.create = function(properties) {
                return new FederationRecord(properties);
            };

            /**
             * Encodes the specified FederationRecord message. Does not implicitly {@link konsul.federation.FederationRecord.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.FederationRecord
             * @static
             * @param {konsul.federation.FederationRecord.$Properties} message FederationRecord message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            FederationRecord.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.id);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.members != null && message.members.length)
                    for (let i = 0; i < message.members.length; ++i)
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.members[i]);
                if (message.gone != null && message.gone.length)
                    for (let i = 0; i < message.gone.length; ++i)
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.gone[i]);
                if (message.secrets != null && message.secrets.length)
                    for (let i = 0; i < message.secrets.length; ++i)
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.secrets[i]);
                if (message.groupGeneration != null && $Object.hasOwnProperty.call(message, "groupGeneration") && message.groupGeneration !== 0)
                    writer.uint32(/* id 6, wireType 0 =*/48).uint32(message.groupGeneration);
                if (message.groupId != null && $Object.hasOwnProperty.call(message, "groupId") && message.groupId !== "")
                    writer.uint32(/* id 7, wireType 2 =*/58).string(message.groupId);
                if (message.home != null && $Object.hasOwnProperty.call(message, "home"))
                    $root.konsul.federation.Home.encode(message.home, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a FederationRecord message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.FederationRecord
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.FederationRecord & konsul.federation.FederationRecord.$Shape} FederationRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            FederationRecord.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.FederationRecord();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push(reader.stringVerify());
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.gone && message.gone.length))
                                message.gone = [];
                            message.gone.push(reader.stringVerify());
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.secrets && message.secrets.length))
                                message.secrets = [];
                            message.secrets.push(reader.stringVerify());
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.groupGeneration = value;
                            else
                                delete message.groupGeneration;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.groupId = value;
                            else
                                delete message.groupId;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.home = $root.konsul.federation.Home.decode(reader, reader.size(), $undefined, _depth + 1, message.home);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return FederationRecord;
        })();

        federation.Home = (function() {

            /**
             * Properties of a Home.
             * @typedef {Object} konsul.federation.Home.$Properties
             * @property {string|null} [datacenter] Home datacenter
             * @property {number|null} [source] Home source
             * @property {number|null} [cuts] Home cuts
             * @property {number|null} [epoch] Home epoch
             * @property {string|null} [defaultPolicy] Home defaultPolicy
             * @property {number|null} [revision] Home revision
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Home.
             * @memberof konsul.federation
             * @interface IHome
             * @augments konsul.federation.Home.$Properties
             * @deprecated Use konsul.federation.Home.$Properties instead.
             */

            /**
             * Shape of a Home.
             * @typedef {konsul.federation.Home.$Properties} konsul.federation.Home.$Shape
             */

            /**
             * Constructs a new Home.
             * @memberof konsul.federation
             * @classdesc Represents a Home.
             * @constructor
             * @param {konsul.federation.Home.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Home = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Home datacenter.
             * @member {string} datacenter
             * @memberof konsul.federation.Home
             * @instance
             */
            Home.prototype.datacenter = "";

            /**
             * Home source.
             * @member {number} source
             * @memberof konsul.federation.Home
             * @instance
             */
            Home.prototype.source = 0;

            /**
             * Home cuts.
             * @member {number} cuts
             * @memberof konsul.federation.Home
             * @instance
             */
            Home.prototype.cuts = 0;

            /**
             * Home epoch.
             * @member {number} epoch
             * @memberof konsul.federation.Home
             * @instance
             */
            Home.prototype.epoch = 0;

            /**
             * Home defaultPolicy.
             * @member {string} defaultPolicy
             * @memberof konsul.federation.Home
             * @instance
             */
            Home.prototype.defaultPolicy = "";

            /**
             * Home revision.
             * @member {number} revision
             * @memberof konsul.federation.Home
             * @instance
             */
            Home.prototype.revision = 0;

            /**
             * Creates a new Home instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Home
             * @static
             * @param {konsul.federation.Home.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Home} Home instance
             * @type {{
             *   (properties: konsul.federation.Home.$Shape): konsul.federation.Home & konsul.federation.Home.$Shape;
             *   (properties?: konsul.federation.Home.$Properties): konsul.federation.Home;
             * }}
             */
            Home.create = function(properties) {
                return new Home(properties);
            };

            /**
             * Encodes the specified Home message. Does not implicitly {@link konsul.federation.Home.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Home
             * @static
             * @param {konsul.federation.Home.$Properties} message Home message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Home.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.datacenter != null && $Object.hasOwnProperty.call(message, "datacenter") && message.datacenter !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.datacenter);
                if (message.source != null && $Object.hasOwnProperty.call(message, "source") && message.source !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.source);
                if (message.cuts != null && $Object.hasOwnProperty.call(message, "cuts") && message.cuts !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.cuts);
                if (message.epoch != null && $Object.hasOwnProperty.call(message, "epoch") && message.epoch !== 0)
                    writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.epoch);
                if (message.defaultPolicy != null && $Object.hasOwnProperty.call(message, "defaultPolicy") && message.defaultPolicy !== "")
                    writer.uint32(/* id 5, wireType 2 =*/42).string(message.defaultPolicy);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && message.revision !== 0)
                    writer.uint32(/* id 6, wireType 0 =*/48).uint32(message.revision);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Home message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Home
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Home & konsul.federation.Home.$Shape} Home
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Home.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Home();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.datacenter = value;
                            else
                                delete message.datacenter;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.source = value;
                            else
                                delete message.source;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.cuts = value;
                            else
                                delete message.cuts;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.epoch = value;
                            else
                                delete message.epoch;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.defaultPolicy = value;
                            else
                                delete message.defaultPolicy;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Home;
        })();

        federation.Sealed = (function() {

            /**
             * Properties of a Sealed.
             * @typedef {Object} konsul.federation.Sealed.$Properties
             * @property {Uint8Array|null} [content] Sealed content
             * @property {Array.<Uint8Array>|null} [seals] Sealed seals
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Sealed.
             * @memberof konsul.federation
             * @interface ISealed
             * @augments konsul.federation.Sealed.$Properties
             * @deprecated Use konsul.federation.Sealed.$Properties instead.
             */

            /**
             * Shape of a Sealed.
             * @typedef {konsul.federation.Sealed.$Properties} konsul.federation.Sealed.$Shape
             */

            /**
             * Constructs a new Sealed.
             * @memberof konsul.federation
             * @classdesc Represents a Sealed.
             * @constructor
             * @param {konsul.federation.Sealed.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Sealed = function (properties) {
                this.seals = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Sealed content.
             * @member {Uint8Array} content
             * @memberof konsul.federation.Sealed
             * @instance
             */
            Sealed.prototype.content = $util.newBuffer([]);

            /**
             * Sealed seals.
             * @member {Array.<Uint8Array>} seals
             * @memberof konsul.federation.Sealed
             * @instance
             */
            Sealed.prototype.seals = $util.emptyArray;

            /**
             * Creates a new Sealed instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Sealed
             * @static
             * @param {konsul.federation.Sealed.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Sealed} Sealed instance
             * @type {{
             *   (properties: konsul.federation.Sealed.$Shape): konsul.federation.Sealed & konsul.federation.Sealed.$Shape;
             *   (properties?: konsul.federation.Sealed.$Properties): konsul.federation.Sealed;
             * }}
             */
            Sealed.create = function(properties) {
                return new Sealed(properties);
            };

            /**
             * Encodes the specified Sealed message. Does not implicitly {@link konsul.federation.Sealed.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Sealed
             * @static
             * @param {konsul.federation.Sealed.$Properties} message Sealed message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Sealed.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.content != null && $Object.hasOwnProperty.call(message, "content") && message.content.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).bytes(message.content);
                if (message.seals != null && message.seals.length)
                    for (let i = 0; i < message.seals.length; ++i)
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.seals[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Sealed message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Sealed
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Sealed & konsul.federation.Sealed.$Shape} Sealed
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Sealed.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Sealed();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.content = value;
                            else
                                delete message.content;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.seals && message.seals.length))
                                message.seals = [];
                            message.seals.push(reader.bytes());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Sealed;
        })();

        federation.Beat = (function() {

            /**
             * Properties of a Beat.
             * @typedef {Object} konsul.federation.Beat.$Properties
             * @property {konsul.federation.FederationRecord.$Properties|null} [record] Beat record
             * @property {konsul.federation.Run.$Properties|null} [last] Beat last
             * @property {Array.<konsul.federation.Version.$Properties>|null} [seen] Beat seen
             * @property {string|null} [question] Beat question
             * @property {string|null} [voterId] Beat voterId
             * @property {number|null} [voterTerm] Beat voterTerm
             * @property {konsul.federation.Offer|null} [offer] Beat offer
             * @property {Array.<string>|null} [groupMembers] Beat groupMembers
             * @property {Array.<konsul.federation.VoterProgress.$Properties>|null} [progress] Beat progress
             * @property {Array.<konsul.federation.RelayedRoute.$Properties>|null} [relayed] Beat relayed
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Beat.
             * @memberof konsul.federation
             * @interface IBeat
             * @augments konsul.federation.Beat.$Properties
             * @deprecated Use konsul.federation.Beat.$Properties instead.
             */

            /**
             * Shape of a Beat.
             * @typedef {konsul.federation.Beat.$Properties} konsul.federation.Beat.$Shape
             */

            /**
             * Constructs a new Beat.
             * @memberof konsul.federation
             * @classdesc Represents a Beat.
             * @constructor
             * @param {konsul.federation.Beat.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Beat = function (properties) {
                this.seen = [];
                this.groupMembers = [];
                this.progress = [];
                this.relayed = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Beat record.
             * @member {konsul.federation.FederationRecord.$Properties|null|undefined} record
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.record = null;

            /**
             * Beat last.
             * @member {konsul.federation.Run.$Properties|null|undefined} last
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.last = null;

            /**
             * Beat seen.
             * @member {Array.<konsul.federation.Version.$Properties>} seen
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.seen = $util.emptyArray;

            /**
             * Beat question.
             * @member {string} question
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.question = "";

            /**
             * Beat voterId.
             * @member {string} voterId
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.voterId = "";

            /**
             * Beat voterTerm.
             * @member {number} voterTerm
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.voterTerm = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Beat offer.
             * @member {konsul.federation.Offer} offer
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.offer = 0;

            /**
             * Beat groupMembers.
             * @member {Array.<string>} groupMembers
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.groupMembers = $util.emptyArray;

            /**
             * Beat progress.
             * @member {Array.<konsul.federation.VoterProgress.$Properties>} progress
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.progress = $util.emptyArray;

            /**
             * Beat relayed.
             * @member {Array.<konsul.federation.RelayedRoute.$Properties>} relayed
             * @memberof konsul.federation.Beat
             * @instance
             */
            Beat.prototype.relayed = $util.emptyArray;

            /**
             * Creates a new Beat instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Beat
             * @static
             * @param {konsul.federation.Beat.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Beat} Beat instance
             * @type {{
             *   (properties: konsul.federation.Beat.$Shape): konsul.federation.Beat & konsul.federation.Beat.$Shape;
             *   (properties?: konsul.federation.Beat.$Properties): konsul.federation.Beat;
             * }}
             */
            Beat.create = function(properties) {
                return new Beat(properties);
            };

            /**
             * Encodes the specified Beat message. Does not implicitly {@link konsul.federation.Beat.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Beat
             * @static
             * @param {konsul.federation.Beat.$Properties} message Beat message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Beat.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.record != null && $Object.hasOwnProperty.call(message, "record"))
                    $root.konsul.federation.FederationRecord.encode(message.record, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.last != null && $Object.hasOwnProperty.call(message, "last"))
                    $root.konsul.federation.Run.encode(message.last, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.seen != null && message.seen.length)
                    for (let i = 0; i < message.seen.length; ++i)
                        $root.konsul.federation.Version.encode(message.seen[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.question != null && $Object.hasOwnProperty.call(message, "question") && message.question !== "")
                    writer.uint32(/* id 4, wireType 2 =*/34).string(message.question);
                if (message.voterId != null && $Object.hasOwnProperty.call(message, "voterId") && message.voterId !== "")
                    writer.uint32(/* id 5, wireType 2 =*/42).string(message.voterId);
                if (message.voterTerm != null && $Object.hasOwnProperty.call(message, "voterTerm") && (typeof message.voterTerm === "object" ? message.voterTerm.low || message.voterTerm.high : message.voterTerm !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.voterTerm);
                if (message.offer != null && $Object.hasOwnProperty.call(message, "offer") && message.offer !== 0)
                    writer.uint32(/* id 7, wireType 0 =*/56).int32(message.offer);
                if (message.groupMembers != null && message.groupMembers.length)
                    for (let i = 0; i < message.groupMembers.length; ++i)
                        writer.uint32(/* id 8, wireType 2 =*/66).string(message.groupMembers[i]);
                if (message.progress != null && message.progress.length)
                    for (let i = 0; i < message.progress.length; ++i)
                        $root.konsul.federation.VoterProgress.encode(message.progress[i], writer.uint32(/* id 12, wireType 2 =*/98).fork(), _depth + 1).ldelim();
                if (message.relayed != null && message.relayed.length)
                    for (let i = 0; i < message.relayed.length; ++i)
                        $root.konsul.federation.RelayedRoute.encode(message.relayed[i], writer.uint32(/* id 13, wireType 2 =*/106).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Beat message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Beat
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Beat & konsul.federation.Beat.$Shape} Beat
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Beat.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Beat();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.record = $root.konsul.federation.FederationRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.record);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.last = $root.konsul.federation.Run.decode(reader, reader.size(), $undefined, _depth + 1, message.last);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.seen && message.seen.length))
                                message.seen = [];
                            message.seen.push($root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.question = value;
                            else
                                delete message.question;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.voterId = value;
                            else
                                delete message.voterId;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.voterTerm = value;
                            else
                                delete message.voterTerm;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.offer = value;
                            else
                                delete message.offer;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            if (!(message.groupMembers && message.groupMembers.length))
                                message.groupMembers = [];
                            message.groupMembers.push(reader.stringVerify());
                            continue;
                        }
                    case 12: {
                            if (wireType !== 2)
                                break;
                            if (!(message.progress && message.progress.length))
                                message.progress = [];
                            message.progress.push($root.konsul.federation.VoterProgress.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 13: {
                            if (wireType !== 2)
                                break;
                            if (!(message.relayed && message.relayed.length))
                                message.relayed = [];
                            message.relayed.push($root.konsul.federation.RelayedRoute.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Beat;
        })();

        federation.VoterProgress = (function() {

            /**
             * Properties of a VoterProgress.
             * @typedef {Object} konsul.federation.VoterProgress.$Properties
             * @property {string|null} [id] VoterProgress id
             * @property {number|null} [revision] VoterProgress revision
             * @property {number|null} [saveCount] VoterProgress saveCount
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a VoterProgress.
             * @memberof konsul.federation
             * @interface IVoterProgress
             * @augments konsul.federation.VoterProgress.$Properties
             * @deprecated Use konsul.federation.VoterProgress.$Properties instead.
             */

            /**
             * Shape of a VoterProgress.
             * @typedef {konsul.federation.VoterProgress.$Properties} konsul.federation.VoterProgress.$Shape
             */

            /**
             * Constructs a new VoterProgress.
             * @memberof konsul.federation
             * @classdesc Represents a VoterProgress.
             * @constructor
             * @param {konsul.federation.VoterProgress.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const VoterProgress = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * VoterProgress id.
             * @member {string} id
             * @memberof konsul.federation.VoterProgress
             * @instance
             */
            VoterProgress.prototype.id = "";

            /**
             * VoterProgress revision.
             * @member {number} revision
             * @memberof konsul.federation.VoterProgress
             * @instance
             */
            VoterProgress.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * VoterProgress saveCount.
             * @member {number} saveCount
             * @memberof konsul.federation.VoterProgress
             * @instance
             */
            VoterProgress.prototype.saveCount = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Creates a new VoterProgress instance using the specified properties.
             * @function create
             * @memberof konsul.federation.VoterProgress
             * @static
             * @param {konsul.federation.VoterProgress.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.VoterProgress} VoterProgress instance
             * @type {{
             *   (properties: konsul.federation.VoterProgress.$Shape): konsul.federation.VoterProgress & konsul.federation.VoterProgress.$Shape;
             *   (properties?: konsul.federation.VoterProgress.$Properties): konsul.federation.VoterProgress;
             * }}
             */
            VoterProgress.create = function(properties) {
                return new VoterProgress(properties);
            };

            /**
             * Encodes the specified VoterProgress message. Does not implicitly {@link konsul.federation.VoterProgress.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.VoterProgress
             * @static
             * @param {konsul.federation.VoterProgress.$Properties} message VoterProgress message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            VoterProgress.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.id);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.revision);
                if (message.saveCount != null && $Object.hasOwnProperty.call(message, "saveCount") && (typeof message.saveCount === "object" ? message.saveCount.low || message.saveCount.high : message.saveCount !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.saveCount);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a VoterProgress message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.VoterProgress
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.VoterProgress & konsul.federation.VoterProgress.$Shape} VoterProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            VoterProgress.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.VoterProgress();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.saveCount = value;
                            else
                                delete message.saveCount;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return VoterProgress;
        })();

        federation.RelayedRoute = (function() {

            /**
             * Properties of a RelayedRoute.
             * @typedef {Object} konsul.federation.RelayedRoute.$Properties
             * @property {Array.<string>|null} [datacenters] RelayedRoute datacenters
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RelayedRoute.
             * @memberof konsul.federation
             * @interface IRelayedRoute
             * @augments konsul.federation.RelayedRoute.$Properties
             * @deprecated Use konsul.federation.RelayedRoute.$Properties instead.
             */

            /**
             * Shape of a RelayedRoute.
             * @typedef {konsul.federation.RelayedRoute.$Properties} konsul.federation.RelayedRoute.$Shape
             */

            /**
             * Constructs a new RelayedRoute.
             * @memberof konsul.federation
             * @classdesc Represents a RelayedRoute.
             * @constructor
             * @param {konsul.federation.RelayedRoute.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RelayedRoute = function (properties) {
                this.datacenters = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RelayedRoute datacenters.
             * @member {Array.<string>} datacenters
             * @memberof konsul.federation.RelayedRoute
             * @instance
             */
            RelayedRoute.prototype.datacenters = $util.emptyArray;

            /**
             * Creates a new RelayedRoute instance using the specified properties.
             * @function create
             * @memberof konsul.federation.RelayedRoute
             * @static
             * @param {konsul.federation.RelayedRoute.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.RelayedRoute} RelayedRoute instance
             * @type {{
             *   (properties: konsul.federation.RelayedRoute.$Shape): konsul.federation.RelayedRoute & konsul.federation.RelayedRoute.$Shape;
             *   (properties?: konsul.federation.RelayedRoute.$Properties): konsul.federation.RelayedRoute;
             * }}
             */
            RelayedRoute.create = function(properties) {
                return new RelayedRoute(properties);
            };

            /**
             * Encodes the specified RelayedRoute message. Does not implicitly {@link konsul.federation.RelayedRoute.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.RelayedRoute
             * @static
             * @param {konsul.federation.RelayedRoute.$Properties} message RelayedRoute message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RelayedRoute.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.datacenters != null && message.datacenters.length)
                    for (let i = 0; i < message.datacenters.length; ++i)
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.datacenters[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RelayedRoute message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.RelayedRoute
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.RelayedRoute & konsul.federation.RelayedRoute.$Shape} RelayedRoute
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RelayedRoute.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.RelayedRoute();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.datacenters && message.datacenters.length))
                                message.datacenters = [];
                            message.datacenters.push(reader.stringVerify());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RelayedRoute;
        })();

        /**
         * Offer enum.
         * @name konsul.federation.Offer
         * @enum {number}
         * @property {number} NO_VOTE=0 NO_VOTE value
         * @property {number} VOTER=1 VOTER value
         * @property {number} WITNESS=2 WITNESS value
         */
        federation.Offer = (function() {
            const valuesById = $Object.create(null), values = $Object.create(valuesById);
            values[valuesById[0] = "NO_VOTE"] = 0;
            values[valuesById[1] = "VOTER"] = 1;
            values[valuesById[2] = "WITNESS"] = 2;
            return values;
        })();

        federation.GroupMessages = (function() {

            /**
             * Properties of a GroupMessages.
             * @typedef {Object} konsul.federation.GroupMessages.$Properties
             * @property {string|null} [group] GroupMessages group
             * @property {Array.<konsul.federation.RaftMessage.$Properties>|null} [messages] GroupMessages messages
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a GroupMessages.
             * @memberof konsul.federation
             * @interface IGroupMessages
             * @augments konsul.federation.GroupMessages.$Properties
             * @deprecated Use konsul.federation.GroupMessages.$Properties instead.
             */

            /**
             * Shape of a GroupMessages.
             * @typedef {konsul.federation.GroupMessages.$Properties} konsul.federation.GroupMessages.$Shape
             */

            /**
             * Constructs a new GroupMessages.
             * @memberof konsul.federation
             * @classdesc Represents a GroupMessages.
             * @constructor
             * @param {konsul.federation.GroupMessages.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const GroupMessages = function (properties) {
                this.messages = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * GroupMessages group.
             * @member {string} group
             * @memberof konsul.federation.GroupMessages
             * @instance
             */
            GroupMessages.prototype.group = "";

            /**
             * GroupMessages messages.
             * @member {Array.<konsul.federation.RaftMessage.$Properties>} messages
             * @memberof konsul.federation.GroupMessages
             * @instance
             */
            GroupMessages.prototype.messages = $util.emptyArray;

            /**
             * Creates a new GroupMessages instance using the specified properties.
             * @function create
             * @memberof konsul.federation.GroupMessages
             * @static
             * @param {konsul.federation.GroupMessages.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.GroupMessages} GroupMessages instance
             * @type {{
             *   (properties: konsul.federation.GroupMessages.$Shape): konsul.federation.GroupMessages & konsul.federation.GroupMessages.$Shape;
             *   (properties?: konsul.federation.GroupMessages.$Properties): konsul.federation.GroupMessages;
             * }}
             */
            GroupMessages.create = function(properties) {
                return new GroupMessages(properties);
            };

            /**
             * Encodes the specified GroupMessages message. Does not implicitly {@link konsul.federation.GroupMessages.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.GroupMessages
             * @static
             * @param {konsul.federation.GroupMessages.$Properties} message GroupMessages message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            GroupMessages.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.group != null && $Object.hasOwnProperty.call(message, "group") && message.group !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.group);
                if (message.messages != null && message.messages.length)
                    for (let i = 0; i < message.messages.length; ++i)
                        $root.konsul.federation.RaftMessage.encode(message.messages[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a GroupMessages message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.GroupMessages
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.GroupMessages & konsul.federation.GroupMessages.$Shape} GroupMessages
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            GroupMessages.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.GroupMessages();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.group = value;
                            else
                                delete message.group;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.messages && message.messages.length))
                                message.messages = [];
                            message.messages.push($root.konsul.federation.RaftMessage.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return GroupMessages;
        })();

        federation.RaftMessage = (function() {

            /**
             * Properties of a RaftMessage.
             * @typedef {Object} konsul.federation.RaftMessage.$Properties
             * @property {konsul.federation.RaftMessage.Type|null} [type] RaftMessage type
             * @property {string|null} [from] RaftMessage from
             * @property {string|null} [to] RaftMessage to
             * @property {number|null} [term] RaftMessage term
             * @property {number|null} [session] RaftMessage session
             * @property {number|null} [round] RaftMessage round
             * @property {boolean|null} [isPreVote] RaftMessage isPreVote
             * @property {boolean|null} [isTransfer] RaftMessage isTransfer
             * @property {boolean|null} [isGranted] RaftMessage isGranted
             * @property {number|null} [lastIndex] RaftMessage lastIndex
             * @property {number|null} [lastTerm] RaftMessage lastTerm
             * @property {number|null} [previousIndex] RaftMessage previousIndex
             * @property {number|null} [previousTerm] RaftMessage previousTerm
             * @property {number|null} [commitIndex] RaftMessage commitIndex
             * @property {Array.<konsul.federation.RaftEntry.$Properties>|null} [entries] RaftMessage entries
             * @property {boolean|null} [isAccepted] RaftMessage isAccepted
             * @property {number|null} [index] RaftMessage index
             * @property {number|null} [hintIndex] RaftMessage hintIndex
             * @property {number|null} [hintTerm] RaftMessage hintTerm
             * @property {konsul.federation.RaftSnapshot.$Properties|null} [snapshot] RaftMessage snapshot
             * @property {boolean|null} [isInstalled] RaftMessage isInstalled
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RaftMessage.
             * @memberof konsul.federation
             * @interface IRaftMessage
             * @augments konsul.federation.RaftMessage.$Properties
             * @deprecated Use konsul.federation.RaftMessage.$Properties instead.
             */

            /**
             * Shape of a RaftMessage.
             * @typedef {konsul.federation.RaftMessage.$Properties} konsul.federation.RaftMessage.$Shape
             */

            /**
             * Constructs a new RaftMessage.
             * @memberof konsul.federation
             * @classdesc Represents a RaftMessage.
             * @constructor
             * @param {konsul.federation.RaftMessage.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RaftMessage = function (properties) {
                this.entries = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RaftMessage type.
             * @member {konsul.federation.RaftMessage.Type} type
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.type = 0;

            /**
             * RaftMessage from.
             * @member {string} from
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.from = "";

            /**
             * RaftMessage to.
             * @member {string} to
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.to = "";

            /**
             * RaftMessage term.
             * @member {number} term
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage session.
             * @member {number} session
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.session = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage round.
             * @member {number} round
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.round = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage isPreVote.
             * @member {boolean} isPreVote
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.isPreVote = false;

            /**
             * RaftMessage isTransfer.
             * @member {boolean} isTransfer
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.isTransfer = false;

            /**
             * RaftMessage isGranted.
             * @member {boolean} isGranted
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.isGranted = false;

            /**
             * RaftMessage lastIndex.
             * @member {number} lastIndex
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.lastIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage lastTerm.
             * @member {number} lastTerm
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.lastTerm = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage previousIndex.
             * @member {number} previousIndex
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.previousIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage previousTerm.
             * @member {number} previousTerm
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.previousTerm = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage commitIndex.
             * @member {number} commitIndex
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.commitIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage entries.
             * @member {Array.<konsul.federation.RaftEntry.$Properties>} entries
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.entries = $util.emptyArray;

            /**
             * RaftMessage isAccepted.
             * @member {boolean} isAccepted
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.isAccepted = false;

            /**
             * RaftMessage index.
             * @member {number} index
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage hintIndex.
             * @member {number} hintIndex
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.hintIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage hintTerm.
             * @member {number} hintTerm
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.hintTerm = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftMessage snapshot.
             * @member {konsul.federation.RaftSnapshot.$Properties|null|undefined} snapshot
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.snapshot = null;

            /**
             * RaftMessage isInstalled.
             * @member {boolean} isInstalled
             * @memberof konsul.federation.RaftMessage
             * @instance
             */
            RaftMessage.prototype.isInstalled = false;

            /**
             * Creates a new RaftMessage instance using the specified properties.
             * @function create
             * @memberof konsul.federation.RaftMessage
             * @static
             * @param {konsul.federation.RaftMessage.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.RaftMessage} RaftMessage instance
             * @type {{
             *   (properties: konsul.federation.RaftMessage.$Shape): konsul.federation.RaftMessage & konsul.federation.RaftMessage.$Shape;
             *   (properties?: konsul.federation.RaftMessage.$Properties): konsul.federation.RaftMessage;
             * }}
             */
            RaftMessage.create = function(properties) {
                return new RaftMessage(properties);
            };

            /**
             * Encodes the specified RaftMessage message. Does not implicitly {@link konsul.federation.RaftMessage.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.RaftMessage
             * @static
             * @param {konsul.federation.RaftMessage.$Properties} message RaftMessage message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RaftMessage.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.type);
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && message.from !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.from);
                if (message.to != null && $Object.hasOwnProperty.call(message, "to") && message.to !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.to);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.term);
                if (message.session != null && $Object.hasOwnProperty.call(message, "session") && (typeof message.session === "object" ? message.session.low || message.session.high : message.session !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.session);
                if (message.round != null && $Object.hasOwnProperty.call(message, "round") && (typeof message.round === "object" ? message.round.low || message.round.high : message.round !== 0))
                    writer.uint32(/* id 6, wireType 0 =*/48).uint64(message.round);
                if (message.isPreVote != null && $Object.hasOwnProperty.call(message, "isPreVote") && message.isPreVote !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.isPreVote);
                if (message.isTransfer != null && $Object.hasOwnProperty.call(message, "isTransfer") && message.isTransfer !== false)
                    writer.uint32(/* id 8, wireType 0 =*/64).bool(message.isTransfer);
                if (message.isGranted != null && $Object.hasOwnProperty.call(message, "isGranted") && message.isGranted !== false)
                    writer.uint32(/* id 9, wireType 0 =*/72).bool(message.isGranted);
                if (message.lastIndex != null && $Object.hasOwnProperty.call(message, "lastIndex") && (typeof message.lastIndex === "object" ? message.lastIndex.low || message.lastIndex.high : message.lastIndex !== 0))
                    writer.uint32(/* id 10, wireType 0 =*/80).uint64(message.lastIndex);
                if (message.lastTerm != null && $Object.hasOwnProperty.call(message, "lastTerm") && (typeof message.lastTerm === "object" ? message.lastTerm.low || message.lastTerm.high : message.lastTerm !== 0))
                    writer.uint32(/* id 11, wireType 0 =*/88).uint64(message.lastTerm);
                if (message.previousIndex != null && $Object.hasOwnProperty.call(message, "previousIndex") && (typeof message.previousIndex === "object" ? message.previousIndex.low || message.previousIndex.high : message.previousIndex !== 0))
                    writer.uint32(/* id 12, wireType 0 =*/96).uint64(message.previousIndex);
                if (message.previousTerm != null && $Object.hasOwnProperty.call(message, "previousTerm") && (typeof message.previousTerm === "object" ? message.previousTerm.low || message.previousTerm.high : message.previousTerm !== 0))
                    writer.uint32(/* id 13, wireType 0 =*/104).uint64(message.previousTerm);
                if (message.commitIndex != null && $Object.hasOwnProperty.call(message, "commitIndex") && (typeof message.commitIndex === "object" ? message.commitIndex.low || message.commitIndex.high : message.commitIndex !== 0))
                    writer.uint32(/* id 14, wireType 0 =*/112).uint64(message.commitIndex);
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.konsul.federation.RaftEntry.encode(message.entries[i], writer.uint32(/* id 15, wireType 2 =*/122).fork(), _depth + 1).ldelim();
                if (message.isAccepted != null && $Object.hasOwnProperty.call(message, "isAccepted") && message.isAccepted !== false)
                    writer.uint32(/* id 16, wireType 0 =*/128).bool(message.isAccepted);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 17, wireType 0 =*/136).uint64(message.index);
                if (message.hintIndex != null && $Object.hasOwnProperty.call(message, "hintIndex") && (typeof message.hintIndex === "object" ? message.hintIndex.low || message.hintIndex.high : message.hintIndex !== 0))
                    writer.uint32(/* id 18, wireType 0 =*/144).uint64(message.hintIndex);
                if (message.hintTerm != null && $Object.hasOwnProperty.call(message, "hintTerm") && (typeof message.hintTerm === "object" ? message.hintTerm.low || message.hintTerm.high : message.hintTerm !== 0))
                    writer.uint32(/* id 19, wireType 0 =*/152).uint64(message.hintTerm);
                if (message.snapshot != null && $Object.hasOwnProperty.call(message, "snapshot"))
                    $root.konsul.federation.RaftSnapshot.encode(message.snapshot, writer.uint32(/* id 20, wireType 2 =*/162).fork(), _depth + 1).ldelim();
                if (message.isInstalled != null && $Object.hasOwnProperty.call(message, "isInstalled") && message.isInstalled !== false)
                    writer.uint32(/* id 21, wireType 0 =*/168).bool(message.isInstalled);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RaftMessage message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.RaftMessage
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.RaftMessage & konsul.federation.RaftMessage.$Shape} RaftMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RaftMessage.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.RaftMessage();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.to = value;
                            else
                                delete message.to;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.session = value;
                            else
                                delete message.session;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.round = value;
                            else
                                delete message.round;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isPreVote = value;
                            else
                                delete message.isPreVote;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isTransfer = value;
                            else
                                delete message.isTransfer;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isGranted = value;
                            else
                                delete message.isGranted;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.lastIndex = value;
                            else
                                delete message.lastIndex;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.lastTerm = value;
                            else
                                delete message.lastTerm;
                            continue;
                        }
                    case 12: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.previousIndex = value;
                            else
                                delete message.previousIndex;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.previousTerm = value;
                            else
                                delete message.previousTerm;
                            continue;
                        }
                    case 14: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.commitIndex = value;
                            else
                                delete message.commitIndex;
                            continue;
                        }
                    case 15: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.konsul.federation.RaftEntry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 16: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isAccepted = value;
                            else
                                delete message.isAccepted;
                            continue;
                        }
                    case 17: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 18: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.hintIndex = value;
                            else
                                delete message.hintIndex;
                            continue;
                        }
                    case 19: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.hintTerm = value;
                            else
                                delete message.hintTerm;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 2)
                                break;
                            message.snapshot = $root.konsul.federation.RaftSnapshot.decode(reader, reader.size(), $undefined, _depth + 1, message.snapshot);
                            continue;
                        }
                    case 21: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isInstalled = value;
                            else
                                delete message.isInstalled;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            /**
             * Type enum.
             * @name konsul.federation.RaftMessage.Type
             * @enum {number}
             * @property {number} VOTE_REQUEST=0 VOTE_REQUEST value
             * @property {number} VOTE_RESPONSE=1 VOTE_RESPONSE value
             * @property {number} APPEND_REQUEST=2 APPEND_REQUEST value
             * @property {number} APPEND_RESPONSE=3 APPEND_RESPONSE value
             * @property {number} HEARTBEAT=4 HEARTBEAT value
             * @property {number} HEARTBEAT_RESPONSE=5 HEARTBEAT_RESPONSE value
             * @property {number} SNAPSHOT_OFFER=6 SNAPSHOT_OFFER value
             * @property {number} SNAPSHOT_RESPONSE=7 SNAPSHOT_RESPONSE value
             * @property {number} TIMEOUT_NOW=8 TIMEOUT_NOW value
             */
            RaftMessage.Type = (function() {
                const valuesById = $Object.create(null), values = $Object.create(valuesById);
                values[valuesById[0] = "VOTE_REQUEST"] = 0;
                values[valuesById[1] = "VOTE_RESPONSE"] = 1;
                values[valuesById[2] = "APPEND_REQUEST"] = 2;
                values[valuesById[3] = "APPEND_RESPONSE"] = 3;
                values[valuesById[4] = "HEARTBEAT"] = 4;
                values[valuesById[5] = "HEARTBEAT_RESPONSE"] = 5;
                values[valuesById[6] = "SNAPSHOT_OFFER"] = 6;
                values[valuesById[7] = "SNAPSHOT_RESPONSE"] = 7;
                values[valuesById[8] = "TIMEOUT_NOW"] = 8;
                return values;
            })();

            return RaftMessage;
        })();

        federation.RaftEntry = (function() {

            /**
             * Properties of a RaftEntry.
             * @typedef {Object} konsul.federation.RaftEntry.$Properties
             * @property {number|null} [term] RaftEntry term
             * @property {Uint8Array|null} [configuration] RaftEntry configuration
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RaftEntry.
             * @memberof konsul.federation
             * @interface IRaftEntry
             * @augments konsul.federation.RaftEntry.$Properties
             * @deprecated Use konsul.federation.RaftEntry.$Properties instead.
             */

            /**
             * Shape of a RaftEntry.
             * @typedef {konsul.federation.RaftEntry.$Properties} konsul.federation.RaftEntry.$Shape
             */

            /**
             * Constructs a new RaftEntry.
             * @memberof konsul.federation
             * @classdesc Represents a RaftEntry.
             * @constructor
             * @param {konsul.federation.RaftEntry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RaftEntry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RaftEntry term.
             * @member {number} term
             * @memberof konsul.federation.RaftEntry
             * @instance
             */
            RaftEntry.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftEntry configuration.
             * @member {Uint8Array} configuration
             * @memberof konsul.federation.RaftEntry
             * @instance
             */
            RaftEntry.prototype.configuration = $util.newBuffer([]);

            /**
             * Creates a new RaftEntry instance using the specified properties.
             * @function create
             * @memberof konsul.federation.RaftEntry
             * @static
             * @param {konsul.federation.RaftEntry.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.RaftEntry} RaftEntry instance
             * @type {{
             *   (properties: konsul.federation.RaftEntry.$Shape): konsul.federation.RaftEntry & konsul.federation.RaftEntry.$Shape;
             *   (properties?: konsul.federation.RaftEntry.$Properties): konsul.federation.RaftEntry;
             * }}
             */
            RaftEntry.create = function(properties) {
                return new RaftEntry(properties);
            };

            /**
             * Encodes the specified RaftEntry message. Does not implicitly {@link konsul.federation.RaftEntry.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.RaftEntry
             * @static
             * @param {konsul.federation.RaftEntry.$Properties} message RaftEntry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RaftEntry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                if (message.configuration != null && $Object.hasOwnProperty.call(message, "configuration") && message.configuration.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.configuration);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RaftEntry message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.RaftEntry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.RaftEntry & konsul.federation.RaftEntry.$Shape} RaftEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RaftEntry.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.RaftEntry();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.configuration = value;
                            else
                                delete message.configuration;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RaftEntry;
        })();

        federation.RaftSnapshot = (function() {

            /**
             * Properties of a RaftSnapshot.
             * @typedef {Object} konsul.federation.RaftSnapshot.$Properties
             * @property {string|null} [id] RaftSnapshot id
             * @property {number|null} [index] RaftSnapshot index
             * @property {number|null} [term] RaftSnapshot term
             * @property {Uint8Array|null} [configuration] RaftSnapshot configuration
             * @property {number|null} [configurationIndex] RaftSnapshot configurationIndex
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RaftSnapshot.
             * @memberof konsul.federation
             * @interface IRaftSnapshot
             * @augments konsul.federation.RaftSnapshot.$Properties
             * @deprecated Use konsul.federation.RaftSnapshot.$Properties instead.
             */

            /**
             * Shape of a RaftSnapshot.
             * @typedef {konsul.federation.RaftSnapshot.$Properties} konsul.federation.RaftSnapshot.$Shape
             */

            /**
             * Constructs a new RaftSnapshot.
             * @memberof konsul.federation
             * @classdesc Represents a RaftSnapshot.
             * @constructor
             * @param {konsul.federation.RaftSnapshot.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RaftSnapshot = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RaftSnapshot id.
             * @member {string} id
             * @memberof konsul.federation.RaftSnapshot
             * @instance
             */
            RaftSnapshot.prototype.id = "";

            /**
             * RaftSnapshot index.
             * @member {number} index
             * @memberof konsul.federation.RaftSnapshot
             * @instance
             */
            RaftSnapshot.prototype.index = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftSnapshot term.
             * @member {number} term
             * @memberof konsul.federation.RaftSnapshot
             * @instance
             */
            RaftSnapshot.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RaftSnapshot configuration.
             * @member {Uint8Array} configuration
             * @memberof konsul.federation.RaftSnapshot
             * @instance
             */
            RaftSnapshot.prototype.configuration = $util.newBuffer([]);

            /**
             * RaftSnapshot configurationIndex.
             * @member {number} configurationIndex
             * @memberof konsul.federation.RaftSnapshot
             * @instance
             */
            RaftSnapshot.prototype.configurationIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Creates a new RaftSnapshot instance using the specified properties.
             * @function create
             * @memberof konsul.federation.RaftSnapshot
             * @static
             * @param {konsul.federation.RaftSnapshot.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.RaftSnapshot} RaftSnapshot instance
             * @type {{
             *   (properties: konsul.federation.RaftSnapshot.$Shape): konsul.federation.RaftSnapshot & konsul.federation.RaftSnapshot.$Shape;
             *   (properties?: konsul.federation.RaftSnapshot.$Properties): konsul.federation.RaftSnapshot;
             * }}
             */
            RaftSnapshot.create = function(properties) {
                return new RaftSnapshot(properties);
            };

            /**
             * Encodes the specified RaftSnapshot message. Does not implicitly {@link konsul.federation.RaftSnapshot.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.RaftSnapshot
             * @static
             * @param {konsul.federation.RaftSnapshot.$Properties} message RaftSnapshot message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RaftSnapshot.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.id);
                if (message.index != null && $Object.hasOwnProperty.call(message, "index") && (typeof message.index === "object" ? message.index.low || message.index.high : message.index !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.index);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.term);
                if (message.configuration != null && $Object.hasOwnProperty.call(message, "configuration") && message.configuration.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.configuration);
                if (message.configurationIndex != null && $Object.hasOwnProperty.call(message, "configurationIndex") && (typeof message.configurationIndex === "object" ? message.configurationIndex.low || message.configurationIndex.high : message.configurationIndex !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.configurationIndex);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RaftSnapshot message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.RaftSnapshot
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.RaftSnapshot & konsul.federation.RaftSnapshot.$Shape} RaftSnapshot
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RaftSnapshot.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.RaftSnapshot();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.index = value;
                            else
                                delete message.index;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.configuration = value;
                            else
                                delete message.configuration;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.configurationIndex = value;
                            else
                                delete message.configurationIndex;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RaftSnapshot;
        })();

        federation.VoterState = (function() {

            /**
             * Properties of a VoterState.
             * @typedef {Object} konsul.federation.VoterState.$Properties
             * @property {string|null} [id] VoterState id
             * @property {number|null} [saveCount] VoterState saveCount
             * @property {number|null} [term] VoterState term
             * @property {string|null} [votedFor] VoterState votedFor
             * @property {number|null} [commitIndex] VoterState commitIndex
             * @property {konsul.federation.RaftSnapshot.$Properties|null} [snapshot] VoterState snapshot
             * @property {Array.<konsul.federation.RaftEntry.$Properties>|null} [entries] VoterState entries
             * @property {number|null} [claimTerm] VoterState claimTerm
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a VoterState.
             * @memberof konsul.federation
             * @interface IVoterState
             * @augments konsul.federation.VoterState.$Properties
             * @deprecated Use konsul.federation.VoterState.$Properties instead.
             */

            /**
             * Shape of a VoterState.
             * @typedef {konsul.federation.VoterState.$Properties} konsul.federation.VoterState.$Shape
             */

            /**
             * Constructs a new VoterState.
             * @memberof konsul.federation
             * @classdesc Represents a VoterState.
             * @constructor
             * @param {konsul.federation.VoterState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const VoterState = function (properties) {
                this.entries = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * VoterState id.
             * @member {string} id
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.id = "";

            /**
             * VoterState saveCount.
             * @member {number} saveCount
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.saveCount = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * VoterState term.
             * @member {number} term
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * VoterState votedFor.
             * @member {string|null|undefined} votedFor
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.votedFor = null;

            /**
             * VoterState commitIndex.
             * @member {number} commitIndex
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.commitIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * VoterState snapshot.
             * @member {konsul.federation.RaftSnapshot.$Properties|null|undefined} snapshot
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.snapshot = null;

            /**
             * VoterState entries.
             * @member {Array.<konsul.federation.RaftEntry.$Properties>} entries
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.entries = $util.emptyArray;

            /**
             * VoterState claimTerm.
             * @member {number} claimTerm
             * @memberof konsul.federation.VoterState
             * @instance
             */
            VoterState.prototype.claimTerm = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(VoterState.prototype, "_votedFor", {
                get: $util.oneOfGetter($oneOfFields = ["votedFor"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new VoterState instance using the specified properties.
             * @function create
             * @memberof konsul.federation.VoterState
             * @static
             * @param {konsul.federation.VoterState.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.VoterState} VoterState instance
             * @type {{
             *   (properties: konsul.federation.VoterState.$Shape): konsul.federation.VoterState & konsul.federation.VoterState.$Shape;
             *   (properties?: konsul.federation.VoterState.$Properties): konsul.federation.VoterState;
             * }}
             */
            VoterState.create = function(properties) {
                return new VoterState(properties);
            };

            /**
             * Encodes the specified VoterState message. Does not implicitly {@link konsul.federation.VoterState.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.VoterState
             * @static
             * @param {konsul.federation.VoterState.$Properties} message VoterState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            VoterState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.id);
                if (message.saveCount != null && $Object.hasOwnProperty.call(message, "saveCount") && (typeof message.saveCount === "object" ? message.saveCount.low || message.saveCount.high : message.saveCount !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.saveCount);
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.term);
                if (message.votedFor != null && $Object.hasOwnProperty.call(message, "votedFor"))
                    writer.uint32(/* id 4, wireType 2 =*/34).string(message.votedFor);
                if (message.commitIndex != null && $Object.hasOwnProperty.call(message, "commitIndex") && (typeof message.commitIndex === "object" ? message.commitIndex.low || message.commitIndex.high : message.commitIndex !== 0))
                    writer.uint32(/* id 5, wireType 0 =*/40).uint64(message.commitIndex);
                if (message.snapshot != null && $Object.hasOwnProperty.call(message, "snapshot"))
                    $root.konsul.federation.RaftSnapshot.encode(message.snapshot, writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.konsul.federation.RaftEntry.encode(message.entries[i], writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                if (message.claimTerm != null && $Object.hasOwnProperty.call(message, "claimTerm") && (typeof message.claimTerm === "object" ? message.claimTerm.low || message.claimTerm.high : message.claimTerm !== 0))
                    writer.uint32(/* id 8, wireType 0 =*/64).uint64(message.claimTerm);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a VoterState message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.VoterState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.VoterState & konsul.federation.VoterState.$Shape} VoterState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            VoterState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.VoterState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.id = value;
                            else
                                delete message.id;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.saveCount = value;
                            else
                                delete message.saveCount;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.votedFor = reader.stringVerify();
                            message._votedFor = "votedFor";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.commitIndex = value;
                            else
                                delete message.commitIndex;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.snapshot = $root.konsul.federation.RaftSnapshot.decode(reader, reader.size(), $undefined, _depth + 1, message.snapshot);
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.konsul.federation.RaftEntry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.claimTerm = value;
                            else
                                delete message.claimTerm;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return VoterState;
        })();

        federation.Ask = (function() {

            /**
             * Properties of an Ask.
             * @typedef {Object} konsul.federation.Ask.$Properties
             * @property {konsul.federation.FederationRecord.$Properties|null} [record] Ask record
             * @property {string|null} [question] Ask question
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Ask.
             * @memberof konsul.federation
             * @interface IAsk
             * @augments konsul.federation.Ask.$Properties
             * @deprecated Use konsul.federation.Ask.$Properties instead.
             */

            /**
             * Shape of an Ask.
             * @typedef {konsul.federation.Ask.$Properties} konsul.federation.Ask.$Shape
             */

            /**
             * Constructs a new Ask.
             * @memberof konsul.federation
             * @classdesc Represents an Ask.
             * @constructor
             * @param {konsul.federation.Ask.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Ask = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Ask record.
             * @member {konsul.federation.FederationRecord.$Properties|null|undefined} record
             * @memberof konsul.federation.Ask
             * @instance
             */
            Ask.prototype.record = null;

            /**
             * Ask question.
             * @member {string} question
             * @memberof konsul.federation.Ask
             * @instance
             */
            Ask.prototype.question = "";

            /**
             * Creates a new Ask instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Ask
             * @static
             * @param {konsul.federation.Ask.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Ask} Ask instance
             * @type {{
             *   (properties: konsul.federation.Ask.$Shape): konsul.federation.Ask & konsul.federation.Ask.$Shape;
             *   (properties?: konsul.federation.Ask.$Properties): konsul.federation.Ask;
             * }}
             */
            Ask.create = function(properties) {
                return new Ask(properties);
            };

            /**
             * Encodes the specified Ask message. Does not implicitly {@link konsul.federation.Ask.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Ask
             * @static
             * @param {konsul.federation.Ask.$Properties} message Ask message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Ask.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.record != null && $Object.hasOwnProperty.call(message, "record"))
                    $root.konsul.federation.FederationRecord.encode(message.record, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.question != null && $Object.hasOwnProperty.call(message, "question") && message.question !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.question);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Ask message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Ask
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Ask & konsul.federation.Ask.$Shape} Ask
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Ask.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Ask();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.record = $root.konsul.federation.FederationRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.record);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.question = value;
                            else
                                delete message.question;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Ask;
        })();

        federation.Stranger = (function() {

            /**
             * Properties of a Stranger.
             * @typedef {Object} konsul.federation.Stranger.$Properties
             * @property {string|null} [question] Stranger question
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Stranger.
             * @memberof konsul.federation
             * @interface IStranger
             * @augments konsul.federation.Stranger.$Properties
             * @deprecated Use konsul.federation.Stranger.$Properties instead.
             */

            /**
             * Shape of a Stranger.
             * @typedef {konsul.federation.Stranger.$Properties} konsul.federation.Stranger.$Shape
             */

            /**
             * Constructs a new Stranger.
             * @memberof konsul.federation
             * @classdesc Represents a Stranger.
             * @constructor
             * @param {konsul.federation.Stranger.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Stranger = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Stranger question.
             * @member {string} question
             * @memberof konsul.federation.Stranger
             * @instance
             */
            Stranger.prototype.question = "";

            /**
             * Creates a new Stranger instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Stranger
             * @static
             * @param {konsul.federation.Stranger.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Stranger} Stranger instance
             * @type {{
             *   (properties: konsul.federation.Stranger.$Shape): konsul.federation.Stranger & konsul.federation.Stranger.$Shape;
             *   (properties?: konsul.federation.Stranger.$Properties): konsul.federation.Stranger;
             * }}
             */
            Stranger.create = function(properties) {
                return new Stranger(properties);
            };

            /**
             * Encodes the specified Stranger message. Does not implicitly {@link konsul.federation.Stranger.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Stranger
             * @static
             * @param {konsul.federation.Stranger.$Properties} message Stranger message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Stranger.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.question != null && $Object.hasOwnProperty.call(message, "question") && message.question !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.question);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Stranger message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Stranger
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Stranger & konsul.federation.Stranger.$Shape} Stranger
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Stranger.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Stranger();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.question = value;
                            else
                                delete message.question;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Stranger;
        })();

        federation.Join = (function() {

            /**
             * Properties of a Join.
             * @typedef {Object} konsul.federation.Join.$Properties
             * @property {boolean|null} [isPreview] Join isPreview
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Join.
             * @memberof konsul.federation
             * @interface IJoin
             * @augments konsul.federation.Join.$Properties
             * @deprecated Use konsul.federation.Join.$Properties instead.
             */

            /**
             * Shape of a Join.
             * @typedef {konsul.federation.Join.$Properties} konsul.federation.Join.$Shape
             */

            /**
             * Constructs a new Join.
             * @memberof konsul.federation
             * @classdesc Represents a Join.
             * @constructor
             * @param {konsul.federation.Join.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Join = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Join isPreview.
             * @member {boolean} isPreview
             * @memberof konsul.federation.Join
             * @instance
             */
            Join.prototype.isPreview = false;

            /**
             * Creates a new Join instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Join
             * @static
             * @param {konsul.federation.Join.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Join} Join instance
             * @type {{
             *   (properties: konsul.federation.Join.$Shape): konsul.federation.Join & konsul.federation.Join.$Shape;
             *   (properties?: konsul.federation.Join.$Properties): konsul.federation.Join;
             * }}
             */
            Join.create = function(properties) {
                return new Join(properties);
            };

            /**
             * Encodes the specified Join message. Does not implicitly {@link konsul.federation.Join.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Join
             * @static
             * @param {konsul.federation.Join.$Properties} message Join message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Join.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.isPreview != null && $Object.hasOwnProperty.call(message, "isPreview") && message.isPreview !== false)
                    writer.uint32(/* id 1, wireType 0 =*/8).bool(message.isPreview);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Join message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Join
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Join & konsul.federation.Join.$Shape} Join
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Join.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Join();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isPreview = value;
                            else
                                delete message.isPreview;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Join;
        })();

        federation.Joined = (function() {

            /**
             * Properties of a Joined.
             * @typedef {Object} konsul.federation.Joined.$Properties
             * @property {konsul.federation.FederationRecord.$Properties|null} [record] Joined record
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Joined.
             * @memberof konsul.federation
             * @interface IJoined
             * @augments konsul.federation.Joined.$Properties
             * @deprecated Use konsul.federation.Joined.$Properties instead.
             */

            /**
             * Shape of a Joined.
             * @typedef {konsul.federation.Joined.$Properties} konsul.federation.Joined.$Shape
             */

            /**
             * Constructs a new Joined.
             * @memberof konsul.federation
             * @classdesc Represents a Joined.
             * @constructor
             * @param {konsul.federation.Joined.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Joined = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Joined record.
             * @member {konsul.federation.FederationRecord.$Properties|null|undefined} record
             * @memberof konsul.federation.Joined
             * @instance
             */
            Joined.prototype.record = null;

            /**
             * Creates a new Joined instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Joined
             * @static
             * @param {konsul.federation.Joined.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Joined} Joined instance
             * @type {{
             *   (properties: konsul.federation.Joined.$Shape): konsul.federation.Joined & konsul.federation.Joined.$Shape;
             *   (properties?: konsul.federation.Joined.$Properties): konsul.federation.Joined;
             * }}
             */
            Joined.create = function(properties) {
                return new Joined(properties);
            };

            /**
             * Encodes the specified Joined message. Does not implicitly {@link konsul.federation.Joined.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Joined
             * @static
             * @param {konsul.federation.Joined.$Properties} message Joined message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Joined.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.record != null && $Object.hasOwnProperty.call(message, "record"))
                    $root.konsul.federation.FederationRecord.encode(message.record, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Joined message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Joined
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Joined & konsul.federation.Joined.$Shape} Joined
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Joined.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Joined();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.record = $root.konsul.federation.FederationRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.record);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Joined;
        })();

        federation.ReplicationRequest = (function() {

            /**
             * Properties of a ReplicationRequest.
             * @typedef {Object} konsul.federation.ReplicationRequest.$Properties
             * @property {number|null} [lastReplicatedIndex] ReplicationRequest lastReplicatedIndex
             * @property {Uint8Array|null} [run] ReplicationRequest run
             * @property {string|null} [key] ReplicationRequest key
             * @property {string|null} [federation] ReplicationRequest federation
             * @property {konsul.federation.Claim.$Properties|null} [claim] ReplicationRequest claim
             * @property {number|null} [number] ReplicationRequest number
             * @property {boolean|null} [isRecovery] ReplicationRequest isRecovery
             * @property {Uint8Array|null} [by] ReplicationRequest by
             * @property {konsul.federation.Run.$Properties|null} [last] ReplicationRequest last
             * @property {Array.<konsul.federation.Version.$Properties>|null} [seen] ReplicationRequest seen
             * @property {number|null} [revision] ReplicationRequest revision
             * @property {number|null} [waitMs] ReplicationRequest waitMs
             * @property {Uint8Array|null} [digests] ReplicationRequest digests
             * @property {Array.<number>|null} [buckets] ReplicationRequest buckets
             * @property {string|null} [after] ReplicationRequest after
             * @property {boolean|null} [isLast] ReplicationRequest isLast
             * @property {boolean|null} [isChangesFirst] ReplicationRequest isChangesFirst
             * @property {Uint8Array|null} [known] ReplicationRequest known
             * @property {boolean|null} [isPreview] ReplicationRequest isPreview
             * @property {string|null} [voterId] ReplicationRequest voterId
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ReplicationRequest.
             * @memberof konsul.federation
             * @interface IReplicationRequest
             * @augments konsul.federation.ReplicationRequest.$Properties
             * @deprecated Use konsul.federation.ReplicationRequest.$Properties instead.
             */

            /**
             * Shape of a ReplicationRequest.
             * @typedef {konsul.federation.ReplicationRequest.$Properties} konsul.federation.ReplicationRequest.$Shape
             */

            /**
             * Constructs a new ReplicationRequest.
             * @memberof konsul.federation
             * @classdesc Represents a ReplicationRequest.
             * @constructor
             * @param {konsul.federation.ReplicationRequest.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ReplicationRequest = function (properties) {
                this.seen = [];
                this.buckets = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ReplicationRequest lastReplicatedIndex.
             * @member {number|null|undefined} lastReplicatedIndex
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.lastReplicatedIndex = null;

            /**
             * ReplicationRequest run.
             * @member {Uint8Array} run
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.run = $util.newBuffer([]);

            /**
             * ReplicationRequest key.
             * @member {string|null|undefined} key
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.key = null;

            /**
             * ReplicationRequest federation.
             * @member {string} federation
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.federation = "";

            /**
             * ReplicationRequest claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.claim = null;

            /**
             * ReplicationRequest number.
             * @member {number} number
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.number = 0;

            /**
             * ReplicationRequest isRecovery.
             * @member {boolean} isRecovery
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.isRecovery = false;

            /**
             * ReplicationRequest by.
             * @member {Uint8Array|null|undefined} by
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.by = null;

            /**
             * ReplicationRequest last.
             * @member {konsul.federation.Run.$Properties|null|undefined} last
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.last = null;

            /**
             * ReplicationRequest seen.
             * @member {Array.<konsul.federation.Version.$Properties>} seen
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.seen = $util.emptyArray;

            /**
             * ReplicationRequest revision.
             * @member {number|null|undefined} revision
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.revision = null;

            /**
             * ReplicationRequest waitMs.
             * @member {number} waitMs
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.waitMs = 0;

            /**
             * ReplicationRequest digests.
             * @member {Uint8Array|null|undefined} digests
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.digests = null;

            /**
             * ReplicationRequest buckets.
             * @member {Array.<number>} buckets
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.buckets = $util.emptyArray;

            /**
             * ReplicationRequest after.
             * @member {string|null|undefined} after
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.after = null;

            /**
             * ReplicationRequest isLast.
             * @member {boolean} isLast
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.isLast = false;

            /**
             * ReplicationRequest isChangesFirst.
             * @member {boolean} isChangesFirst
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.isChangesFirst = false;

            /**
             * ReplicationRequest known.
             * @member {Uint8Array} known
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.known = $util.newBuffer([]);

            /**
             * ReplicationRequest isPreview.
             * @member {boolean} isPreview
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.isPreview = false;

            /**
             * ReplicationRequest voterId.
             * @member {string} voterId
             * @memberof konsul.federation.ReplicationRequest
             * @instance
             */
            ReplicationRequest.prototype.voterId = "";

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationRequest.prototype, "_lastReplicatedIndex", {
                get: $util.oneOfGetter($oneOfFields = ["lastReplicatedIndex"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationRequest.prototype, "_key", {
                get: $util.oneOfGetter($oneOfFields = ["key"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationRequest.prototype, "_by", {
                get: $util.oneOfGetter($oneOfFields = ["by"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationRequest.prototype, "_revision", {
                get: $util.oneOfGetter($oneOfFields = ["revision"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationRequest.prototype, "_digests", {
                get: $util.oneOfGetter($oneOfFields = ["digests"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationRequest.prototype, "_after", {
                get: $util.oneOfGetter($oneOfFields = ["after"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new ReplicationRequest instance using the specified properties.
             * @function create
             * @memberof konsul.federation.ReplicationRequest
             * @static
             * @param {konsul.federation.ReplicationRequest.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.ReplicationRequest} ReplicationRequest instance
             * @type {{
             *   (properties: konsul.federation.ReplicationRequest.$Shape): konsul.federation.ReplicationRequest & konsul.federation.ReplicationRequest.$Shape;
             *   (properties?: konsul.federation.ReplicationRequest.$Properties): konsul.federation.ReplicationRequest;
             * }}
             */
            ReplicationRequest.create = function(properties) {
                return new ReplicationRequest(properties);
            };

            /**
             * Encodes the specified ReplicationRequest message. Does not implicitly {@link konsul.federation.ReplicationRequest.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.ReplicationRequest
             * @static
             * @param {konsul.federation.ReplicationRequest.$Properties} message ReplicationRequest message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ReplicationRequest.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.lastReplicatedIndex != null && $Object.hasOwnProperty.call(message, "lastReplicatedIndex"))
                    writer.uint32(/* id 3, wireType 0 =*/24).uint64(message.lastReplicatedIndex);
                if (message.run != null && $Object.hasOwnProperty.call(message, "run") && message.run.length)
                    writer.uint32(/* id 5, wireType 2 =*/42).bytes(message.run);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key"))
                    writer.uint32(/* id 6, wireType 2 =*/50).string(message.key);
                if (message.federation != null && $Object.hasOwnProperty.call(message, "federation") && message.federation !== "")
                    writer.uint32(/* id 7, wireType 2 =*/58).string(message.federation);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.number != null && $Object.hasOwnProperty.call(message, "number") && message.number !== 0)
                    writer.uint32(/* id 9, wireType 0 =*/72).uint32(message.number);
                if (message.isRecovery != null && $Object.hasOwnProperty.call(message, "isRecovery") && message.isRecovery !== false)
                    writer.uint32(/* id 10, wireType 0 =*/80).bool(message.isRecovery);
                if (message.by != null && $Object.hasOwnProperty.call(message, "by"))
                    writer.uint32(/* id 11, wireType 2 =*/90).bytes(message.by);
                if (message.last != null && $Object.hasOwnProperty.call(message, "last"))
                    $root.konsul.federation.Run.encode(message.last, writer.uint32(/* id 12, wireType 2 =*/98).fork(), _depth + 1).ldelim();
                if (message.seen != null && message.seen.length)
                    for (let i = 0; i < message.seen.length; ++i)
                        $root.konsul.federation.Version.encode(message.seen[i], writer.uint32(/* id 13, wireType 2 =*/106).fork(), _depth + 1).ldelim();
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision"))
                    writer.uint32(/* id 14, wireType 0 =*/112).uint64(message.revision);
                if (message.waitMs != null && $Object.hasOwnProperty.call(message, "waitMs") && message.waitMs !== 0)
                    writer.uint32(/* id 15, wireType 0 =*/120).uint32(message.waitMs);
                if (message.digests != null && $Object.hasOwnProperty.call(message, "digests"))
                    writer.uint32(/* id 16, wireType 2 =*/130).bytes(message.digests);
                if (message.buckets != null && message.buckets.length)
                    writer.uint32(/* id 17, wireType 2 =*/138).uint32s(message.buckets);
                if (message.after != null && $Object.hasOwnProperty.call(message, "after"))
                    writer.uint32(/* id 18, wireType 2 =*/146).string(message.after);
                if (message.isLast != null && $Object.hasOwnProperty.call(message, "isLast") && message.isLast !== false)
                    writer.uint32(/* id 19, wireType 0 =*/152).bool(message.isLast);
                if (message.isChangesFirst != null && $Object.hasOwnProperty.call(message, "isChangesFirst") && message.isChangesFirst !== false)
                    writer.uint32(/* id 20, wireType 0 =*/160).bool(message.isChangesFirst);
                if (message.known != null && $Object.hasOwnProperty.call(message, "known") && message.known.length)
                    writer.uint32(/* id 21, wireType 2 =*/170).bytes(message.known);
                if (message.isPreview != null && $Object.hasOwnProperty.call(message, "isPreview") && message.isPreview !== false)
                    writer.uint32(/* id 22, wireType 0 =*/176).bool(message.isPreview);
                if (message.voterId != null && $Object.hasOwnProperty.call(message, "voterId") && message.voterId !== "")
                    writer.uint32(/* id 23, wireType 2 =*/186).string(message.voterId);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ReplicationRequest message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.ReplicationRequest
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.ReplicationRequest & konsul.federation.ReplicationRequest.$Shape} ReplicationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ReplicationRequest.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.ReplicationRequest();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 3: {
                            if (wireType !== 0)
                                break;
                            message.lastReplicatedIndex = reader.uint64();
                            message._lastReplicatedIndex = "lastReplicatedIndex";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.run = value;
                            else
                                delete message.run;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.key = reader.stringVerify();
                            message._key = "key";
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.federation = value;
                            else
                                delete message.federation;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 9: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.number = value;
                            else
                                delete message.number;
                            continue;
                        }
                    case 10: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isRecovery = value;
                            else
                                delete message.isRecovery;
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            message.by = reader.bytes();
                            message._by = "by";
                            continue;
                        }
                    case 12: {
                            if (wireType !== 2)
                                break;
                            message.last = $root.konsul.federation.Run.decode(reader, reader.size(), $undefined, _depth + 1, message.last);
                            continue;
                        }
                    case 13: {
                            if (wireType !== 2)
                                break;
                            if (!(message.seen && message.seen.length))
                                message.seen = [];
                            message.seen.push($root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 14: {
                            if (wireType !== 0)
                                break;
                            message.revision = reader.uint64();
                            message._revision = "revision";
                            continue;
                        }
                    case 15: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.waitMs = value;
                            else
                                delete message.waitMs;
                            continue;
                        }
                    case 16: {
                            if (wireType !== 2)
                                break;
                            message.digests = reader.bytes();
                            message._digests = "digests";
                            continue;
                        }
                    case 17: {
                            if (wireType === 2) {
                                if (!(message.buckets && message.buckets.length))
                                    message.buckets = [];
                                reader.uint32s(message.buckets);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.buckets && message.buckets.length))
                                message.buckets = [];
                            message.buckets.push(reader.uint32());
                            continue;
                        }
                    case 18: {
                            if (wireType !== 2)
                                break;
                            message.after = reader.stringVerify();
                            message._after = "after";
                            continue;
                        }
                    case 19: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isLast = value;
                            else
                                delete message.isLast;
                            continue;
                        }
                    case 20: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isChangesFirst = value;
                            else
                                delete message.isChangesFirst;
                            continue;
                        }
                    case 21: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.known = value;
                            else
                                delete message.known;
                            continue;
                        }
                    case 22: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isPreview = value;
                            else
                                delete message.isPreview;
                            continue;
                        }
                    case 23: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.voterId = value;
                            else
                                delete message.voterId;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ReplicationRequest;
        })();

        federation.ReplicationResponse = (function() {

            /**
             * Properties of a ReplicationResponse.
             * @typedef {Object} konsul.federation.ReplicationResponse.$Properties
             * @property {number|null} [currentIndex] ReplicationResponse currentIndex
             * @property {Array.<konsul.federation.ReplicatedEntry.$Properties>|null} [entries] ReplicationResponse entries
             * @property {boolean|null} [fullSyncRequired] ReplicationResponse fullSyncRequired
             * @property {Uint8Array|null} [run] ReplicationResponse run
             * @property {string|null} [key] ReplicationResponse key
             * @property {number|null} [number] ReplicationResponse number
             * @property {number|null} [revision] ReplicationResponse revision
             * @property {konsul.federation.Claim.$Properties|null} [claim] ReplicationResponse claim
             * @property {Array.<string>|null} [members] ReplicationResponse members
             * @property {Array.<string>|null} [gone] ReplicationResponse gone
             * @property {Array.<konsul.federation.Run.$Properties>|null} [line] ReplicationResponse line
             * @property {boolean|null} [isDone] ReplicationResponse isDone
             * @property {Uint8Array|null} [digest] ReplicationResponse digest
             * @property {konsul.federation.Digests.$Properties|null} [digests] ReplicationResponse digests
             * @property {konsul.federation.Buckets.$Properties|null} [buckets] ReplicationResponse buckets
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ReplicationResponse.
             * @memberof konsul.federation
             * @interface IReplicationResponse
             * @augments konsul.federation.ReplicationResponse.$Properties
             * @deprecated Use konsul.federation.ReplicationResponse.$Properties instead.
             */

            /**
             * Shape of a ReplicationResponse.
             * @typedef {konsul.federation.ReplicationResponse.$Properties} konsul.federation.ReplicationResponse.$Shape
             */

            /**
             * Constructs a new ReplicationResponse.
             * @memberof konsul.federation
             * @classdesc Represents a ReplicationResponse.
             * @constructor
             * @param {konsul.federation.ReplicationResponse.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ReplicationResponse = function (properties) {
                this.entries = [];
                this.members = [];
                this.gone = [];
                this.line = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ReplicationResponse currentIndex.
             * @member {number} currentIndex
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.currentIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ReplicationResponse entries.
             * @member {Array.<konsul.federation.ReplicatedEntry.$Properties>} entries
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.entries = $util.emptyArray;

            /**
             * ReplicationResponse fullSyncRequired.
             * @member {boolean} fullSyncRequired
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.fullSyncRequired = false;

            /**
             * ReplicationResponse run.
             * @member {Uint8Array} run
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.run = $util.newBuffer([]);

            /**
             * ReplicationResponse key.
             * @member {string|null|undefined} key
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.key = null;

            /**
             * ReplicationResponse number.
             * @member {number} number
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.number = 0;

            /**
             * ReplicationResponse revision.
             * @member {number} revision
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ReplicationResponse claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.claim = null;

            /**
             * ReplicationResponse members.
             * @member {Array.<string>} members
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.members = $util.emptyArray;

            /**
             * ReplicationResponse gone.
             * @member {Array.<string>} gone
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.gone = $util.emptyArray;

            /**
             * ReplicationResponse line.
             * @member {Array.<konsul.federation.Run.$Properties>} line
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.line = $util.emptyArray;

            /**
             * ReplicationResponse isDone.
             * @member {boolean} isDone
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.isDone = false;

            /**
             * ReplicationResponse digest.
             * @member {Uint8Array|null|undefined} digest
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.digest = null;

            /**
             * ReplicationResponse digests.
             * @member {konsul.federation.Digests.$Properties|null|undefined} digests
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.digests = null;

            /**
             * ReplicationResponse buckets.
             * @member {konsul.federation.Buckets.$Properties|null|undefined} buckets
             * @memberof konsul.federation.ReplicationResponse
             * @instance
             */
            ReplicationResponse.prototype.buckets = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationResponse.prototype, "_key", {
                get: $util.oneOfGetter($oneOfFields = ["key"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(ReplicationResponse.prototype, "_digest", {
                get: $util.oneOfGetter($oneOfFields = ["digest"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new ReplicationResponse instance using the specified properties.
             * @function create
             * @memberof konsul.federation.ReplicationResponse
             * @static
             * @param {konsul.federation.ReplicationResponse.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.ReplicationResponse} ReplicationResponse instance
             * @type {{
             *   (properties: konsul.federation.ReplicationResponse.$Shape): konsul.federation.ReplicationResponse & konsul.federation.ReplicationResponse.$Shape;
             *   (properties?: konsul.federation.ReplicationResponse.$Properties): konsul.federation.ReplicationResponse;
             * }}
             */
            ReplicationResponse.create = function(properties) {
                return new ReplicationResponse(properties);
            };

            /**
             * Encodes the specified ReplicationResponse message. Does not implicitly {@link konsul.federation.ReplicationResponse.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.ReplicationResponse
             * @static
             * @param {konsul.federation.ReplicationResponse.$Properties} message ReplicationResponse message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ReplicationResponse.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.currentIndex != null && $Object.hasOwnProperty.call(message, "currentIndex") && (typeof message.currentIndex === "object" ? message.currentIndex.low || message.currentIndex.high : message.currentIndex !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.currentIndex);
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.konsul.federation.ReplicatedEntry.encode(message.entries[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.fullSyncRequired != null && $Object.hasOwnProperty.call(message, "fullSyncRequired") && message.fullSyncRequired !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.fullSyncRequired);
                if (message.run != null && $Object.hasOwnProperty.call(message, "run") && message.run.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.run);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key"))
                    writer.uint32(/* id 5, wireType 2 =*/42).string(message.key);
                if (message.number != null && $Object.hasOwnProperty.call(message, "number") && message.number !== 0)
                    writer.uint32(/* id 6, wireType 0 =*/48).uint32(message.number);
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 7, wireType 0 =*/56).uint64(message.revision);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.members != null && message.members.length)
                    for (let i = 0; i < message.members.length; ++i)
                        writer.uint32(/* id 9, wireType 2 =*/74).string(message.members[i]);
                if (message.gone != null && message.gone.length)
                    for (let i = 0; i < message.gone.length; ++i)
                        writer.uint32(/* id 10, wireType 2 =*/82).string(message.gone[i]);
                if (message.line != null && message.line.length)
                    for (let i = 0; i < message.line.length; ++i)
                        $root.konsul.federation.Run.encode(message.line[i], writer.uint32(/* id 11, wireType 2 =*/90).fork(), _depth + 1).ldelim();
                if (message.isDone != null && $Object.hasOwnProperty.call(message, "isDone") && message.isDone !== false)
                    writer.uint32(/* id 12, wireType 0 =*/96).bool(message.isDone);
                if (message.digest != null && $Object.hasOwnProperty.call(message, "digest"))
                    writer.uint32(/* id 13, wireType 2 =*/106).bytes(message.digest);
                if (message.digests != null && $Object.hasOwnProperty.call(message, "digests"))
                    $root.konsul.federation.Digests.encode(message.digests, writer.uint32(/* id 14, wireType 2 =*/114).fork(), _depth + 1).ldelim();
                if (message.buckets != null && $Object.hasOwnProperty.call(message, "buckets"))
                    $root.konsul.federation.Buckets.encode(message.buckets, writer.uint32(/* id 15, wireType 2 =*/122).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ReplicationResponse message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.ReplicationResponse
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.ReplicationResponse & konsul.federation.ReplicationResponse.$Shape} ReplicationResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ReplicationResponse.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.ReplicationResponse();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.currentIndex = value;
                            else
                                delete message.currentIndex;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.konsul.federation.ReplicatedEntry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.fullSyncRequired = value;
                            else
                                delete message.fullSyncRequired;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.run = value;
                            else
                                delete message.run;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.key = reader.stringVerify();
                            message._key = "key";
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.number = value;
                            else
                                delete message.number;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push(reader.stringVerify());
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            if (!(message.gone && message.gone.length))
                                message.gone = [];
                            message.gone.push(reader.stringVerify());
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            if (!(message.line && message.line.length))
                                message.line = [];
                            message.line.push($root.konsul.federation.Run.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 12: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isDone = value;
                            else
                                delete message.isDone;
                            continue;
                        }
                    case 13: {
                            if (wireType !== 2)
                                break;
                            message.digest = reader.bytes();
                            message._digest = "digest";
                            continue;
                        }
                    case 14: {
                            if (wireType !== 2)
                                break;
                            message.digests = $root.konsul.federation.Digests.decode(reader, reader.size(), $undefined, _depth + 1, message.digests);
                            continue;
                        }
                    case 15: {
                            if (wireType !== 2)
                                break;
                            message.buckets = $root.konsul.federation.Buckets.decode(reader, reader.size(), $undefined, _depth + 1, message.buckets);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ReplicationResponse;
        })();

        federation.Digests = (function() {

            /**
             * Properties of a Digests.
             * @typedef {Object} konsul.federation.Digests.$Properties
             * @property {Array.<number>|null} [nodes] Digests nodes
             * @property {Array.<Uint8Array>|null} [digests] Digests digests
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Digests.
             * @memberof konsul.federation
             * @interface IDigests
             * @augments konsul.federation.Digests.$Properties
             * @deprecated Use konsul.federation.Digests.$Properties instead.
             */

            /**
             * Shape of a Digests.
             * @typedef {konsul.federation.Digests.$Properties} konsul.federation.Digests.$Shape
             */

            /**
             * Constructs a new Digests.
             * @memberof konsul.federation
             * @classdesc Represents a Digests.
             * @constructor
             * @param {konsul.federation.Digests.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Digests = function (properties) {
                this.nodes = [];
                this.digests = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Digests nodes.
             * @member {Array.<number>} nodes
             * @memberof konsul.federation.Digests
             * @instance
             */
            Digests.prototype.nodes = $util.emptyArray;

            /**
             * Digests digests.
             * @member {Array.<Uint8Array>} digests
             * @memberof konsul.federation.Digests
             * @instance
             */
            Digests.prototype.digests = $util.emptyArray;

            /**
             * Creates a new Digests instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Digests
             * @static
             * @param {konsul.federation.Digests.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Digests} Digests instance
             * @type {{
             *   (properties: konsul.federation.Digests.$Shape): konsul.federation.Digests & konsul.federation.Digests.$Shape;
             *   (properties?: konsul.federation.Digests.$Properties): konsul.federation.Digests;
             * }}
             */
            Digests.create = function(properties) {
                return new Digests(properties);
            };

            /**
             * Encodes the specified Digests message. Does not implicitly {@link konsul.federation.Digests.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Digests
             * @static
             * @param {konsul.federation.Digests.$Properties} message Digests message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Digests.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.nodes != null && message.nodes.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).uint32s(message.nodes);
                if (message.digests != null && message.digests.length)
                    for (let i = 0; i < message.digests.length; ++i)
                        writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.digests[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Digests message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Digests
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Digests & konsul.federation.Digests.$Shape} Digests
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Digests.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Digests();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType === 2) {
                                if (!(message.nodes && message.nodes.length))
                                    message.nodes = [];
                                reader.uint32s(message.nodes);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.nodes && message.nodes.length))
                                message.nodes = [];
                            message.nodes.push(reader.uint32());
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.digests && message.digests.length))
                                message.digests = [];
                            message.digests.push(reader.bytes());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Digests;
        })();

        federation.Buckets = (function() {

            /**
             * Properties of a Buckets.
             * @typedef {Object} konsul.federation.Buckets.$Properties
             * @property {Array.<number>|null} [buckets] Buckets buckets
             * @property {string|null} [after] Buckets after
             * @property {string|null} [until] Buckets until
             * @property {Uint8Array|null} [kept] Buckets kept
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Buckets.
             * @memberof konsul.federation
             * @interface IBuckets
             * @augments konsul.federation.Buckets.$Properties
             * @deprecated Use konsul.federation.Buckets.$Properties instead.
             */

            /**
             * Shape of a Buckets.
             * @typedef {konsul.federation.Buckets.$Properties} konsul.federation.Buckets.$Shape
             */

            /**
             * Constructs a new Buckets.
             * @memberof konsul.federation
             * @classdesc Represents a Buckets.
             * @constructor
             * @param {konsul.federation.Buckets.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Buckets = function (properties) {
                this.buckets = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Buckets buckets.
             * @member {Array.<number>} buckets
             * @memberof konsul.federation.Buckets
             * @instance
             */
            Buckets.prototype.buckets = $util.emptyArray;

            /**
             * Buckets after.
             * @member {string|null|undefined} after
             * @memberof konsul.federation.Buckets
             * @instance
             */
            Buckets.prototype.after = null;

            /**
             * Buckets until.
             * @member {string|null|undefined} until
             * @memberof konsul.federation.Buckets
             * @instance
             */
            Buckets.prototype.until = null;

            /**
             * Buckets kept.
             * @member {Uint8Array} kept
             * @memberof konsul.federation.Buckets
             * @instance
             */
            Buckets.prototype.kept = $util.newBuffer([]);

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(Buckets.prototype, "_after", {
                get: $util.oneOfGetter($oneOfFields = ["after"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(Buckets.prototype, "_until", {
                get: $util.oneOfGetter($oneOfFields = ["until"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new Buckets instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Buckets
             * @static
             * @param {konsul.federation.Buckets.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Buckets} Buckets instance
             * @type {{
             *   (properties: konsul.federation.Buckets.$Shape): konsul.federation.Buckets & konsul.federation.Buckets.$Shape;
             *   (properties?: konsul.federation.Buckets.$Properties): konsul.federation.Buckets;
             * }}
             */
            Buckets.create = function(properties) {
                return new Buckets(properties);
            };

            /**
             * Encodes the specified Buckets message. Does not implicitly {@link konsul.federation.Buckets.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Buckets
             * @static
             * @param {konsul.federation.Buckets.$Properties} message Buckets message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Buckets.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.buckets != null && message.buckets.length)
                    writer.uint32(/* id 1, wireType 2 =*/10).uint32s(message.buckets);
                if (message.after != null && $Object.hasOwnProperty.call(message, "after"))
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.after);
                if (message.until != null && $Object.hasOwnProperty.call(message, "until"))
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.until);
                if (message.kept != null && $Object.hasOwnProperty.call(message, "kept") && message.kept.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.kept);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Buckets message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Buckets
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Buckets & konsul.federation.Buckets.$Shape} Buckets
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Buckets.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Buckets();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType === 2) {
                                if (!(message.buckets && message.buckets.length))
                                    message.buckets = [];
                                reader.uint32s(message.buckets);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.buckets && message.buckets.length))
                                message.buckets = [];
                            message.buckets.push(reader.uint32());
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.after = reader.stringVerify();
                            message._after = "after";
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.until = reader.stringVerify();
                            message._until = "until";
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.kept = value;
                            else
                                delete message.kept;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Buckets;
        })();

        federation.ReplicatedEntry = (function() {

            /**
             * Properties of a ReplicatedEntry.
             * @typedef {Object} konsul.federation.ReplicatedEntry.$Properties
             * @property {konsul.federation.ReplicatedEntry.EntryType|null} [type] ReplicatedEntry type
             * @property {string|null} [key] ReplicatedEntry key
             * @property {Uint8Array|null} [value] ReplicatedEntry value
             * @property {number|null} [modifyIndex] ReplicatedEntry modifyIndex
             * @property {boolean|null} [deleted] ReplicatedEntry deleted
             * @property {number|null} [runPlace] ReplicatedEntry runPlace
             * @property {Uint8Array|null} [run] ReplicatedEntry run
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ReplicatedEntry.
             * @memberof konsul.federation
             * @interface IReplicatedEntry
             * @augments konsul.federation.ReplicatedEntry.$Properties
             * @deprecated Use konsul.federation.ReplicatedEntry.$Properties instead.
             */

            /**
             * Shape of a ReplicatedEntry.
             * @typedef {konsul.federation.ReplicatedEntry.$Properties} konsul.federation.ReplicatedEntry.$Shape
             */

            /**
             * Constructs a new ReplicatedEntry.
             * @memberof konsul.federation
             * @classdesc Represents a ReplicatedEntry.
             * @constructor
             * @param {konsul.federation.ReplicatedEntry.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ReplicatedEntry = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * ReplicatedEntry type.
             * @member {konsul.federation.ReplicatedEntry.EntryType} type
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.type = 0;

            /**
             * ReplicatedEntry key.
             * @member {string} key
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.key = "";

            /**
             * ReplicatedEntry value.
             * @member {Uint8Array} value
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.value = $util.newBuffer([]);

            /**
             * ReplicatedEntry modifyIndex.
             * @member {number} modifyIndex
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.modifyIndex = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * ReplicatedEntry deleted.
             * @member {boolean} deleted
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.deleted = false;

            /**
             * ReplicatedEntry runPlace.
             * @member {number} runPlace
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.runPlace = 0;

            /**
             * ReplicatedEntry run.
             * @member {Uint8Array} run
             * @memberof konsul.federation.ReplicatedEntry
             * @instance
             */
            ReplicatedEntry.prototype.run = $util.newBuffer([]);

            /**
             * Creates a new ReplicatedEntry instance using the specified properties.
             * @function create
             * @memberof konsul.federation.ReplicatedEntry
             * @static
             * @param {konsul.federation.ReplicatedEntry.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.ReplicatedEntry} ReplicatedEntry instance
             * @type {{
             *   (properties: konsul.federation.ReplicatedEntry.$Shape): konsul.federation.ReplicatedEntry & konsul.federation.ReplicatedEntry.$Shape;
             *   (properties?: konsul.federation.ReplicatedEntry.$Properties): konsul.federation.ReplicatedEntry;
             * }}
             */
            ReplicatedEntry.create = function(properties) {
                return new ReplicatedEntry(properties);
            };

            /**
             * Encodes the specified ReplicatedEntry message. Does not implicitly {@link konsul.federation.ReplicatedEntry.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.ReplicatedEntry
             * @static
             * @param {konsul.federation.ReplicatedEntry.$Properties} message ReplicatedEntry message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ReplicatedEntry.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.type);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.key);
                if (message.value != null && $Object.hasOwnProperty.call(message, "value") && message.value.length)
                    writer.uint32(/* id 3, wireType 2 =*/26).bytes(message.value);
                if (message.modifyIndex != null && $Object.hasOwnProperty.call(message, "modifyIndex") && (typeof message.modifyIndex === "object" ? message.modifyIndex.low || message.modifyIndex.high : message.modifyIndex !== 0))
                    writer.uint32(/* id 4, wireType 0 =*/32).uint64(message.modifyIndex);
                if (message.deleted != null && $Object.hasOwnProperty.call(message, "deleted") && message.deleted !== false)
                    writer.uint32(/* id 5, wireType 0 =*/40).bool(message.deleted);
                if (message.runPlace != null && $Object.hasOwnProperty.call(message, "runPlace") && message.runPlace !== 0)
                    writer.uint32(/* id 6, wireType 0 =*/48).uint32(message.runPlace);
                if (message.run != null && $Object.hasOwnProperty.call(message, "run") && message.run.length)
                    writer.uint32(/* id 7, wireType 2 =*/58).bytes(message.run);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ReplicatedEntry message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.ReplicatedEntry
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.ReplicatedEntry & konsul.federation.ReplicatedEntry.$Shape} ReplicatedEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ReplicatedEntry.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.ReplicatedEntry();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.key = value;
                            else
                                delete message.key;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.value = value;
                            else
                                delete message.value;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.modifyIndex = value;
                            else
                                delete message.modifyIndex;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.deleted = value;
                            else
                                delete message.deleted;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.runPlace = value;
                            else
                                delete message.runPlace;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.run = value;
                            else
                                delete message.run;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            /**
             * EntryType enum.
             * @name konsul.federation.ReplicatedEntry.EntryType
             * @enum {number}
             * @property {number} KV=0 KV value
             * @property {number} ACL_POLICY=1 ACL_POLICY value
             * @property {number} ACL_TOKEN=2 ACL_TOKEN value
             * @property {number} CA_CERT=3 CA_CERT value
             * @property {number} INTENTION=4 INTENTION value
             * @property {number} ACL_ROLE=5 ACL_ROLE value
             * @property {number} PREPARED_QUERY=6 PREPARED_QUERY value
             */
            ReplicatedEntry.EntryType = (function() {
                const valuesById = $Object.create(null), values = $Object.create(valuesById);
                values[valuesById[0] = "KV"] = 0;
                values[valuesById[1] = "ACL_POLICY"] = 1;
                values[valuesById[2] = "ACL_TOKEN"] = 2;
                values[valuesById[3] = "CA_CERT"] = 3;
                values[valuesById[4] = "INTENTION"] = 4;
                values[valuesById[5] = "ACL_ROLE"] = 5;
                values[valuesById[6] = "PREPARED_QUERY"] = 6;
                return values;
            })();

            return ReplicatedEntry;
        })();

        federation.Prove = (function() {

            /**
             * Properties of a Prove.
             * @typedef {Object} konsul.federation.Prove.$Properties
             * @property {string|null} [federation] Prove federation
             * @property {konsul.federation.Claim.$Properties|null} [claim] Prove claim
             * @property {string|null} [token] Prove token
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Prove.
             * @memberof konsul.federation
             * @interface IProve
             * @augments konsul.federation.Prove.$Properties
             * @deprecated Use konsul.federation.Prove.$Properties instead.
             */

            /**
             * Shape of a Prove.
             * @typedef {konsul.federation.Prove.$Properties} konsul.federation.Prove.$Shape
             */

            /**
             * Constructs a new Prove.
             * @memberof konsul.federation
             * @classdesc Represents a Prove.
             * @constructor
             * @param {konsul.federation.Prove.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Prove = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Prove federation.
             * @member {string} federation
             * @memberof konsul.federation.Prove
             * @instance
             */
            Prove.prototype.federation = "";

            /**
             * Prove claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.Prove
             * @instance
             */
            Prove.prototype.claim = null;

            /**
             * Prove token.
             * @member {string} token
             * @memberof konsul.federation.Prove
             * @instance
             */
            Prove.prototype.token = "";

            /**
             * Creates a new Prove instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Prove
             * @static
             * @param {konsul.federation.Prove.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Prove} Prove instance
             * @type {{
             *   (properties: konsul.federation.Prove.$Shape): konsul.federation.Prove & konsul.federation.Prove.$Shape;
             *   (properties?: konsul.federation.Prove.$Properties): konsul.federation.Prove;
             * }}
             */
            Prove.create = function(properties) {
                return new Prove(properties);
            };

            /**
             * Encodes the specified Prove message. Does not implicitly {@link konsul.federation.Prove.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Prove
             * @static
             * @param {konsul.federation.Prove.$Properties} message Prove message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Prove.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.federation != null && $Object.hasOwnProperty.call(message, "federation") && message.federation !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.federation);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.token);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Prove message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Prove
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Prove & konsul.federation.Prove.$Shape} Prove
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Prove.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Prove();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.federation = value;
                            else
                                delete message.federation;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.token = value;
                            else
                                delete message.token;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Prove;
        })();

        federation.Proof = (function() {

            /**
             * Properties of a Proof.
             * @typedef {Object} konsul.federation.Proof.$Properties
             * @property {konsul.federation.Claim.$Properties|null} [claim] Proof claim
             * @property {string|null} [token] Proof token
             * @property {konsul.federation.Version.$Properties|null} [level] Proof level
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Proof.
             * @memberof konsul.federation
             * @interface IProof
             * @augments konsul.federation.Proof.$Properties
             * @deprecated Use konsul.federation.Proof.$Properties instead.
             */

            /**
             * Shape of a Proof.
             * @typedef {konsul.federation.Proof.$Properties} konsul.federation.Proof.$Shape
             */

            /**
             * Constructs a new Proof.
             * @memberof konsul.federation
             * @classdesc Represents a Proof.
             * @constructor
             * @param {konsul.federation.Proof.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Proof = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Proof claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.Proof
             * @instance
             */
            Proof.prototype.claim = null;

            /**
             * Proof token.
             * @member {string} token
             * @memberof konsul.federation.Proof
             * @instance
             */
            Proof.prototype.token = "";

            /**
             * Proof level.
             * @member {konsul.federation.Version.$Properties|null|undefined} level
             * @memberof konsul.federation.Proof
             * @instance
             */
            Proof.prototype.level = null;

            /**
             * Creates a new Proof instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Proof
             * @static
             * @param {konsul.federation.Proof.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Proof} Proof instance
             * @type {{
             *   (properties: konsul.federation.Proof.$Shape): konsul.federation.Proof & konsul.federation.Proof.$Shape;
             *   (properties?: konsul.federation.Proof.$Properties): konsul.federation.Proof;
             * }}
             */
            Proof.create = function(properties) {
                return new Proof(properties);
            };

            /**
             * Encodes the specified Proof message. Does not implicitly {@link konsul.federation.Proof.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Proof
             * @static
             * @param {konsul.federation.Proof.$Properties} message Proof message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Proof.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.token);
                if (message.level != null && $Object.hasOwnProperty.call(message, "level"))
                    $root.konsul.federation.Version.encode(message.level, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Proof message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Proof
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Proof & konsul.federation.Proof.$Shape} Proof
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Proof.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Proof();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.token = value;
                            else
                                delete message.token;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.level = $root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1, message.level);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Proof;
        })();

        federation.RoleCommand = (function() {

            /**
             * Properties of a RoleCommand.
             * @typedef {Object} konsul.federation.RoleCommand.$Properties
             * @property {string|null} [random] RoleCommand random
             * @property {Array.<string>|null} [pool] RoleCommand pool
             * @property {konsul.federation.Found.$Properties|null} [found] RoleCommand found
             * @property {konsul.federation.Admit.$Properties|null} [admit] RoleCommand admit
             * @property {konsul.federation.Joined.$Properties|null} [join] RoleCommand join
             * @property {konsul.federation.Remove.$Properties|null} [remove] RoleCommand remove
             * @property {konsul.federation.Hear.$Properties|null} [hear] RoleCommand hear
             * @property {konsul.federation.Promote.$Properties|null} [promote] RoleCommand promote
             * @property {konsul.federation.Freeze.$Properties|null} [freeze] RoleCommand freeze
             * @property {string|null} [thaw] RoleCommand thaw
             * @property {konsul.federation.HandOver.$Properties|null} [handOver] RoleCommand handOver
             * @property {konsul.federation.GlobalWrite.$Properties|null} [write] RoleCommand write
             * @property {konsul.federation.TakeOver.$Properties|null} [apply] RoleCommand apply
             * @property {konsul.federation.TakeOver.$Properties|null} [merge] RoleCommand merge
             * @property {konsul.federation.ColdStart.$Properties|null} [coldStart] RoleCommand coldStart
             * @property {konsul.federation.Restore.$Properties|null} [restore] RoleCommand restore
             * @property {konsul.federation.Reap.$Properties|null} [reap] RoleCommand reap
             * @property {konsul.federation.Settle.$Properties|null} [settle] RoleCommand settle
             * @property {boolean|null} [startElections] RoleCommand startElections
             * @property {boolean|null} [stopElections] RoleCommand stopElections
             * @property {boolean|null} [joinGroup] RoleCommand joinGroup
             * @property {string|null} [leaveGroup] RoleCommand leaveGroup
             * @property {konsul.federation.VoterState.$Properties|null} [saveVoter] RoleCommand saveVoter
             * @property {konsul.federation.Lead.$Properties|null} [lead] RoleCommand lead
             * @property {string|null} [skip] RoleCommand skip
             * @property {number|null} [promoteWithoutMajority] RoleCommand promoteWithoutMajority
             * @property {konsul.federation.Home.$Properties|null} [home] RoleCommand home
             * @property {"found"|"admit"|"join"|"remove"|"hear"|"promote"|"freeze"|"thaw"|"handOver"|"write"|"apply"|"merge"|"coldStart"|"restore"|"reap"|"settle"|"startElections"|"stopElections"|"joinGroup"|"leaveGroup"|"saveVoter"|"lead"|"skip"|"promoteWithoutMajority"} [action] RoleCommand action
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RoleCommand.
             * @memberof konsul.federation
             * @interface IRoleCommand
             * @augments konsul.federation.RoleCommand.$Properties
             * @deprecated Use konsul.federation.RoleCommand.$Properties instead.
             */

            /**
             * Narrowed shape of a RoleCommand.
             * @typedef {{
             *   random?: string|null;
             *   pool?: Array.<string>|null;
             *   found?: konsul.federation.Found.$Shape|null;
             *   admit?: konsul.federation.Admit.$Shape|null;
             *   join?: konsul.federation.Joined.$Shape|null;
             *   remove?: konsul.federation.Remove.$Shape|null;
             *   hear?: konsul.federation.Hear.$Shape|null;
             *   promote?: konsul.federation.Promote.$Shape|null;
             *   freeze?: konsul.federation.Freeze.$Shape|null;
             *   thaw?: string|null;
             *   handOver?: konsul.federation.HandOver.$Shape|null;
             *   write?: konsul.federation.GlobalWrite.$Shape|null;
             *   apply?: konsul.federation.TakeOver.$Shape|null;
             *   merge?: konsul.federation.TakeOver.$Shape|null;
             *   coldStart?: konsul.federation.ColdStart.$Shape|null;
             *   restore?: konsul.federation.Restore.$Shape|null;
             *   reap?: konsul.federation.Reap.$Shape|null;
             *   settle?: konsul.federation.Settle.$Shape|null;
             *   startElections?: boolean|null;
             *   stopElections?: boolean|null;
             *   joinGroup?: boolean|null;
             *   leaveGroup?: string|null;
             *   saveVoter?: konsul.federation.VoterState.$Shape|null;
             *   lead?: konsul.federation.Lead.$Shape|null;
             *   skip?: string|null;
             *   promoteWithoutMajority?: number|null;
             *   home?: konsul.federation.Home.$Shape|null;
             *   $unknowns?: Array.<Uint8Array>;
             * } & (
             *   ({ action?: undefined; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "found"; found: konsul.federation.Found.$Shape; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "admit"; found?: null; admit: konsul.federation.Admit.$Shape; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "join"; found?: null; admit?: null; join: konsul.federation.Joined.$Shape; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "remove"; found?: null; admit?: null; join?: null; remove: konsul.federation.Remove.$Shape; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "hear"; found?: null; admit?: null; join?: null; remove?: null; hear: konsul.federation.Hear.$Shape; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "promote"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote: konsul.federation.Promote.$Shape; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "freeze"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze: konsul.federation.Freeze.$Shape; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "thaw"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw: string; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "handOver"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver: konsul.federation.HandOver.$Shape; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "write"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write: konsul.federation.GlobalWrite.$Shape; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "apply"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply: konsul.federation.TakeOver.$Shape; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "merge"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge: konsul.federation.TakeOver.$Shape; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "coldStart"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart: konsul.federation.ColdStart.$Shape; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "restore"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore: konsul.federation.Restore.$Shape; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "reap"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap: konsul.federation.Reap.$Shape; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "settle"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle: konsul.federation.Settle.$Shape; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "startElections"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections: boolean; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "stopElections"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections: boolean; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "joinGroup"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup: boolean; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "leaveGroup"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup: string; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "saveVoter"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter: konsul.federation.VoterState.$Shape; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "lead"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead: konsul.federation.Lead.$Shape; skip?: null; promoteWithoutMajority?: null }|{ action?: "skip"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip: string; promoteWithoutMajority?: null }|{ action?: "promoteWithoutMajority"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority: number })
             * )} konsul.federation.RoleCommand.$Shape
             */

            /**
             * Constructs a new RoleCommand.
             * @memberof konsul.federation
             * @classdesc Represents a RoleCommand.
             * @constructor
             * @param {konsul.federation.RoleCommand.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RoleCommand = function (properties) {
                this.pool = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RoleCommand random.
             * @member {string} random
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.random = "";

            /**
             * RoleCommand pool.
             * @member {Array.<string>} pool
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.pool = $util.emptyArray;

            /**
             * RoleCommand found.
             * @member {konsul.federation.Found.$Properties|null|undefined} found
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.found = null;

            /**
             * RoleCommand admit.
             * @member {konsul.federation.Admit.$Properties|null|undefined} admit
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.admit = null;

            /**
             * RoleCommand join.
             * @member {konsul.federation.Joined.$Properties|null|undefined} join
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.join = null;

            /**
             * RoleCommand remove.
             * @member {konsul.federation.Remove.$Properties|null|undefined} remove
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.remove = null;

            /**
             * RoleCommand hear.
             * @member {konsul.federation.Hear.$Properties|null|undefined} hear
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.hear = null;

            /**
             * RoleCommand promote.
             * @member {konsul.federation.Promote.$Properties|null|undefined} promote
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.promote = null;

            /**
             * RoleCommand freeze.
             * @member {konsul.federation.Freeze.$Properties|null|undefined} freeze
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.freeze = null;

            /**
             * RoleCommand thaw.
             * @member {string|null|undefined} thaw
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.thaw = null;

            /**
             * RoleCommand handOver.
             * @member {konsul.federation.HandOver.$Properties|null|undefined} handOver
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.handOver = null;

            /**
             * RoleCommand write.
             * @member {konsul.federation.GlobalWrite.$Properties|null|undefined} write
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.write = null;

            /**
             * RoleCommand apply.
             * @member {konsul.federation.TakeOver.$Properties|null|undefined} apply
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.apply = null;

            /**
             * RoleCommand merge.
             * @member {konsul.federation.TakeOver.$Properties|null|undefined} merge
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.merge = null;

            /**
             * RoleCommand coldStart.
             * @member {konsul.federation.ColdStart.$Properties|null|undefined} coldStart
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.coldStart = null;

            /**
             * RoleCommand restore.
             * @member {konsul.federation.Restore.$Properties|null|undefined} restore
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.restore = null;

            /**
             * RoleCommand reap.
             * @member {konsul.federation.Reap.$Properties|null|undefined} reap
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.reap = null;

            /**
             * RoleCommand settle.
             * @member {konsul.federation.Settle.$Properties|null|undefined} settle
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.settle = null;

            /**
             * RoleCommand startElections.
             * @member {boolean|null|undefined} startElections
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.startElections = null;

            /**
             * RoleCommand stopElections.
             * @member {boolean|null|undefined} stopElections
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.stopElections = null;

            /**
             * RoleCommand joinGroup.
             * @member {boolean|null|undefined} joinGroup
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.joinGroup = null;

            /**
             * RoleCommand leaveGroup.
             * @member {string|null|undefined} leaveGroup
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.leaveGroup = null;

            /**
             * RoleCommand saveVoter.
             * @member {konsul.federation.VoterState.$Properties|null|undefined} saveVoter
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.saveVoter = null;

            /**
             * RoleCommand lead.
             * @member {konsul.federation.Lead.$Properties|null|undefined} lead
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.lead = null;

            /**
             * RoleCommand skip.
             * @member {string|null|undefined} skip
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.skip = null;

            /**
             * RoleCommand promoteWithoutMajority.
             * @member {number|null|undefined} promoteWithoutMajority
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.promoteWithoutMajority = null;

            /**
             * RoleCommand home.
             * @member {konsul.federation.Home.$Properties|null|undefined} home
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            RoleCommand.prototype.home = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            /**
             * RoleCommand action.
             * @member {"found"|"admit"|"join"|"remove"|"hear"|"promote"|"freeze"|"thaw"|"handOver"|"write"|"apply"|"merge"|"coldStart"|"restore"|"reap"|"settle"|"startElections"|"stopElections"|"joinGroup"|"leaveGroup"|"saveVoter"|"lead"|"skip"|"promoteWithoutMajority"|undefined} action
             * @memberof konsul.federation.RoleCommand
             * @instance
             */
            $Object.defineProperty(RoleCommand.prototype, "action", {
                get: $util.oneOfGetter($oneOfFields = ["found", "admit", "join", "remove", "hear", "promote", "freeze", "thaw", "handOver", "write", "apply", "merge", "coldStart", "restore", "reap", "settle", "startElections", "stopElections", "joinGroup", "leaveGroup", "saveVoter", "lead", "skip", "promoteWithoutMajority"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new RoleCommand instance using the specified properties.
             * @function create
             * @memberof konsul.federation.RoleCommand
             * @static
             * @param {konsul.federation.RoleCommand.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.RoleCommand} RoleCommand instance
             * @type {{
             *   (properties: konsul.federation.RoleCommand.$Shape): konsul.federation.RoleCommand & konsul.federation.RoleCommand.$Shape;
             *   (properties?: konsul.federation.RoleCommand.$Properties): konsul.federation.RoleCommand;
             * }}
             */
            RoleCommand.create = function(properties) {
                return new RoleCommand(properties);
            };

            /**
             * Encodes the specified RoleCommand message. Does not implicitly {@link konsul.federation.RoleCommand.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.RoleCommand
             * @static
             * @param {konsul.federation.RoleCommand.$Properties} message RoleCommand message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RoleCommand.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.random != null && $Object.hasOwnProperty.call(message, "random") && message.random !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.random);
                if (message.pool != null && message.pool.length)
                    for (let i = 0; i < message.pool.length; ++i)
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.pool[i]);
                if (message.found != null && $Object.hasOwnProperty.call(message, "found"))
                    $root.konsul.federation.Found.encode(message.found, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.admit != null && $Object.hasOwnProperty.call(message, "admit"))
                    $root.konsul.federation.Admit.encode(message.admit, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.join != null && $Object.hasOwnProperty.call(message, "join"))
                    $root.konsul.federation.Joined.encode(message.join, writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.remove != null && $Object.hasOwnProperty.call(message, "remove"))
                    $root.konsul.federation.Remove.encode(message.remove, writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.hear != null && $Object.hasOwnProperty.call(message, "hear"))
                    $root.konsul.federation.Hear.encode(message.hear, writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                if (message.promote != null && $Object.hasOwnProperty.call(message, "promote"))
                    $root.konsul.federation.Promote.encode(message.promote, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.freeze != null && $Object.hasOwnProperty.call(message, "freeze"))
                    $root.konsul.federation.Freeze.encode(message.freeze, writer.uint32(/* id 9, wireType 2 =*/74).fork(), _depth + 1).ldelim();
                if (message.thaw != null && $Object.hasOwnProperty.call(message, "thaw"))
                    writer.uint32(/* id 10, wireType 2 =*/82).string(message.thaw);
                if (message.handOver != null && $Object.hasOwnProperty.call(message, "handOver"))
                    $root.konsul.federation.HandOver.encode(message.handOver, writer.uint32(/* id 11, wireType 2 =*/90).fork(), _depth + 1).ldelim();
                if (message.write != null && $Object.hasOwnProperty.call(message, "write"))
                    $root.konsul.federation.GlobalWrite.encode(message.write, writer.uint32(/* id 12, wireType 2 =*/98).fork(), _depth + 1).ldelim();
                if (message.apply != null && $Object.hasOwnProperty.call(message, "apply"))
                    $root.konsul.federation.TakeOver.encode(message.apply, writer.uint32(/* id 13, wireType 2 =*/106).fork(), _depth + 1).ldelim();
                if (message.merge != null && $Object.hasOwnProperty.call(message, "merge"))
                    $root.konsul.federation.TakeOver.encode(message.merge, writer.uint32(/* id 14, wireType 2 =*/114).fork(), _depth + 1).ldelim();
                if (message.coldStart != null && $Object.hasOwnProperty.call(message, "coldStart"))
                    $root.konsul.federation.ColdStart.encode(message.coldStart, writer.uint32(/* id 15, wireType 2 =*/122).fork(), _depth + 1).ldelim();
                if (message.restore != null && $Object.hasOwnProperty.call(message, "restore"))
                    $root.konsul.federation.Restore.encode(message.restore, writer.uint32(/* id 16, wireType 2 =*/130).fork(), _depth + 1).ldelim();
                if (message.reap != null && $Object.hasOwnProperty.call(message, "reap"))
                    $root.konsul.federation.Reap.encode(message.reap, writer.uint32(/* id 17, wireType 2 =*/138).fork(), _depth + 1).ldelim();
                if (message.settle != null && $Object.hasOwnProperty.call(message, "settle"))
                    $root.konsul.federation.Settle.encode(message.settle, writer.uint32(/* id 18, wireType 2 =*/146).fork(), _depth + 1).ldelim();
                if (message.startElections != null && $Object.hasOwnProperty.call(message, "startElections"))
                    writer.uint32(/* id 19, wireType 0 =*/152).bool(message.startElections);
                if (message.stopElections != null && $Object.hasOwnProperty.call(message, "stopElections"))
                    writer.uint32(/* id 20, wireType 0 =*/160).bool(message.stopElections);
                if (message.joinGroup != null && $Object.hasOwnProperty.call(message, "joinGroup"))
                    writer.uint32(/* id 21, wireType 0 =*/168).bool(message.joinGroup);
                if (message.leaveGroup != null && $Object.hasOwnProperty.call(message, "leaveGroup"))
                    writer.uint32(/* id 22, wireType 2 =*/178).string(message.leaveGroup);
                if (message.saveVoter != null && $Object.hasOwnProperty.call(message, "saveVoter"))
                    $root.konsul.federation.VoterState.encode(message.saveVoter, writer.uint32(/* id 23, wireType 2 =*/186).fork(), _depth + 1).ldelim();
                if (message.lead != null && $Object.hasOwnProperty.call(message, "lead"))
                    $root.konsul.federation.Lead.encode(message.lead, writer.uint32(/* id 24, wireType 2 =*/194).fork(), _depth + 1).ldelim();
                if (message.skip != null && $Object.hasOwnProperty.call(message, "skip"))
                    writer.uint32(/* id 25, wireType 2 =*/202).string(message.skip);
                if (message.promoteWithoutMajority != null && $Object.hasOwnProperty.call(message, "promoteWithoutMajority"))
                    writer.uint32(/* id 26, wireType 0 =*/208).uint32(message.promoteWithoutMajority);
                if (message.home != null && $Object.hasOwnProperty.call(message, "home"))
                    $root.konsul.federation.Home.encode(message.home, writer.uint32(/* id 30, wireType 2 =*/242).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RoleCommand message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.RoleCommand
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.RoleCommand & konsul.federation.RoleCommand.$Shape} RoleCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RoleCommand.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.RoleCommand();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.random = value;
                            else
                                delete message.random;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.pool && message.pool.length))
                                message.pool = [];
                            message.pool.push(reader.stringVerify());
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.found = $root.konsul.federation.Found.decode(reader, reader.size(), $undefined, _depth + 1, message.found);
                            message.action = "found";
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.admit = $root.konsul.federation.Admit.decode(reader, reader.size(), $undefined, _depth + 1, message.admit);
                            message.action = "admit";
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.join = $root.konsul.federation.Joined.decode(reader, reader.size(), $undefined, _depth + 1, message.join);
                            message.action = "join";
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.remove = $root.konsul.federation.Remove.decode(reader, reader.size(), $undefined, _depth + 1, message.remove);
                            message.action = "remove";
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            message.hear = $root.konsul.federation.Hear.decode(reader, reader.size(), $undefined, _depth + 1, message.hear);
                            message.action = "hear";
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.promote = $root.konsul.federation.Promote.decode(reader, reader.size(), $undefined, _depth + 1, message.promote);
                            message.action = "promote";
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.freeze = $root.konsul.federation.Freeze.decode(reader, reader.size(), $undefined, _depth + 1, message.freeze);
                            message.action = "freeze";
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            message.thaw = reader.stringVerify();
                            message.action = "thaw";
                            continue;
                        }
                    case 11: {
                            if (wireType !== 2)
                                break;
                            message.handOver = $root.konsul.federation.HandOver.decode(reader, reader.size(), $undefined, _depth + 1, message.handOver);
                            message.action = "handOver";
                            continue;
                        }
                    case 12: {
                            if (wireType !== 2)
                                break;
                            message.write = $root.konsul.federation.GlobalWrite.decode(reader, reader.size(), $undefined, _depth + 1, message.write);
                            message.action = "write";
                            continue;
                        }
                    case 13: {
                            if (wireType !== 2)
                                break;
                            message.apply = $root.konsul.federation.TakeOver.decode(reader, reader.size(), $undefined, _depth + 1, message.apply);
                            message.action = "apply";
                            continue;
                        }
                    case 14: {
                            if (wireType !== 2)
                                break;
                            message.merge = $root.konsul.federation.TakeOver.decode(reader, reader.size(), $undefined, _depth + 1, message.merge);
                            message.action = "merge";
                            continue;
                        }
                    case 15: {
                            if (wireType !== 2)
                                break;
                            message.coldStart = $root.konsul.federation.ColdStart.decode(reader, reader.size(), $undefined, _depth + 1, message.coldStart);
                            message.action = "coldStart";
                            continue;
                        }
                    case 16: {
                            if (wireType !== 2)
                                break;
                            message.restore = $root.konsul.federation.Restore.decode(reader, reader.size(), $undefined, _depth + 1, message.restore);
                            message.action = "restore";
                            continue;
                        }
                    case 17: {
                            if (wireType !== 2)
                                break;
                            message.reap = $root.konsul.federation.Reap.decode(reader, reader.size(), $undefined, _depth + 1, message.reap);
                            message.action = "reap";
                            continue;
                        }
                    case 18: {
                            if (wireType !== 2)
                                break;
                            message.settle = $root.konsul.federation.Settle.decode(reader, reader.size(), $undefined, _depth + 1, message.settle);
                            message.action = "settle";
                            continue;
                        }
                    case 19: {
                            if (wireType !== 0)
                                break;
                            message.startElections = reader.bool();
                            message.action = "startElections";
                            continue;
                        }
                    case 20: {
                            if (wireType !== 0)
                                break;
                            message.stopElections = reader.bool();
                            message.action = "stopElections";
                            continue;
                        }
                    case 21: {
                            if (wireType !== 0)
                                break;
                            message.joinGroup = reader.bool();
                            message.action = "joinGroup";
                            continue;
                        }
                    case 22: {
                            if (wireType !== 2)
                                break;
                            message.leaveGroup = reader.stringVerify();
                            message.action = "leaveGroup";
                            continue;
                        }
                    case 23: {
                            if (wireType !== 2)
                                break;
                            message.saveVoter = $root.konsul.federation.VoterState.decode(reader, reader.size(), $undefined, _depth + 1, message.saveVoter);
                            message.action = "saveVoter";
                            continue;
                        }
                    case 24: {
                            if (wireType !== 2)
                                break;
                            message.lead = $root.konsul.federation.Lead.decode(reader, reader.size(), $undefined, _depth + 1, message.lead);
                            message.action = "lead";
                            continue;
                        }
                    case 25: {
                            if (wireType !== 2)
                                break;
                            message.skip = reader.stringVerify();
                            message.action = "skip";
                            continue;
                        }
                    case 26: {
                            if (wireType !== 0)
                                break;
                            message.promoteWithoutMajority = reader.uint32();
                            message.action = "promoteWithoutMajority";
                            continue;
                        }
                    case 30: {
                            if (wireType !== 2)
                                break;
                            message.home = $root.konsul.federation.Home.decode(reader, reader.size(), $undefined, _depth + 1, message.home);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RoleCommand;
        })();

        federation.Lead = (function() {

            /**
             * Properties of a Lead.
             * @typedef {Object} konsul.federation.Lead.$Properties
             * @property {number|null} [term] Lead term
             * @property {konsul.federation.FederationRecord.$Properties|null} [rival] Lead rival
             * @property {boolean|null} [isPlanned] Lead isPlanned
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Lead.
             * @memberof konsul.federation
             * @interface ILead
             * @augments konsul.federation.Lead.$Properties
             * @deprecated Use konsul.federation.Lead.$Properties instead.
             */

            /**
             * Shape of a Lead.
             * @typedef {konsul.federation.Lead.$Properties} konsul.federation.Lead.$Shape
             */

            /**
             * Constructs a new Lead.
             * @memberof konsul.federation
             * @classdesc Represents a Lead.
             * @constructor
             * @param {konsul.federation.Lead.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Lead = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Lead term.
             * @member {number} term
             * @memberof konsul.federation.Lead
             * @instance
             */
            Lead.prototype.term = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Lead rival.
             * @member {konsul.federation.FederationRecord.$Properties|null|undefined} rival
             * @memberof konsul.federation.Lead
             * @instance
             */
            Lead.prototype.rival = null;

            /**
             * Lead isPlanned.
             * @member {boolean} isPlanned
             * @memberof konsul.federation.Lead
             * @instance
             */
            Lead.prototype.isPlanned = false;

            /**
             * Creates a new Lead instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Lead
             * @static
             * @param {konsul.federation.Lead.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Lead} Lead instance
             * @type {{
             *   (properties: konsul.federation.Lead.$Shape): konsul.federation.Lead & konsul.federation.Lead.$Shape;
             *   (properties?: konsul.federation.Lead.$Properties): konsul.federation.Lead;
             * }}
             */
            Lead.create = function(properties) {
                return new Lead(properties);
            };

            /**
             * Encodes the specified Lead message. Does not implicitly {@link konsul.federation.Lead.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Lead
             * @static
             * @param {konsul.federation.Lead.$Properties} message Lead message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Lead.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.term != null && $Object.hasOwnProperty.call(message, "term") && (typeof message.term === "object" ? message.term.low || message.term.high : message.term !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.term);
                if (message.rival != null && $Object.hasOwnProperty.call(message, "rival"))
                    $root.konsul.federation.FederationRecord.encode(message.rival, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.isPlanned != null && $Object.hasOwnProperty.call(message, "isPlanned") && message.isPlanned !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.isPlanned);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Lead message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Lead
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Lead & konsul.federation.Lead.$Shape} Lead
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Lead.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Lead();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.term = value;
                            else
                                delete message.term;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.rival = $root.konsul.federation.FederationRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.rival);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isPlanned = value;
                            else
                                delete message.isPlanned;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Lead;
        })();

        federation.Found = (function() {

            /**
             * Properties of a Found.
             * @typedef {Object} konsul.federation.Found.$Properties
             * @property {string|null} [secret] Found secret
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Found.
             * @memberof konsul.federation
             * @interface IFound
             * @augments konsul.federation.Found.$Properties
             * @deprecated Use konsul.federation.Found.$Properties instead.
             */

            /**
             * Shape of a Found.
             * @typedef {konsul.federation.Found.$Properties} konsul.federation.Found.$Shape
             */

            /**
             * Constructs a new Found.
             * @memberof konsul.federation
             * @classdesc Represents a Found.
             * @constructor
             * @param {konsul.federation.Found.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Found = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Found secret.
             * @member {string} secret
             * @memberof konsul.federation.Found
             * @instance
             */
            Found.prototype.secret = "";

            /**
             * Creates a new Found instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Found
             * @static
             * @param {konsul.federation.Found.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Found} Found instance
             * @type {{
             *   (properties: konsul.federation.Found.$Shape): konsul.federation.Found & konsul.federation.Found.$Shape;
             *   (properties?: konsul.federation.Found.$Properties): konsul.federation.Found;
             * }}
             */
            Found.create = function(properties) {
                return new Found(properties);
            };

            /**
             * Encodes the specified Found message. Does not implicitly {@link konsul.federation.Found.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Found
             * @static
             * @param {konsul.federation.Found.$Properties} message Found message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Found.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.secret != null && $Object.hasOwnProperty.call(message, "secret") && message.secret !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.secret);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Found message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Found
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Found & konsul.federation.Found.$Shape} Found
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Found.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Found();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.secret = value;
                            else
                                delete message.secret;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Found;
        })();

        federation.Admit = (function() {

            /**
             * Properties of an Admit.
             * @typedef {Object} konsul.federation.Admit.$Properties
             * @property {string|null} [datacenter] Admit datacenter
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of an Admit.
             * @memberof konsul.federation
             * @interface IAdmit
             * @augments konsul.federation.Admit.$Properties
             * @deprecated Use konsul.federation.Admit.$Properties instead.
             */

            /**
             * Shape of an Admit.
             * @typedef {konsul.federation.Admit.$Properties} konsul.federation.Admit.$Shape
             */

            /**
             * Constructs a new Admit.
             * @memberof konsul.federation
             * @classdesc Represents an Admit.
             * @constructor
             * @param {konsul.federation.Admit.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Admit = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Admit datacenter.
             * @member {string} datacenter
             * @memberof konsul.federation.Admit
             * @instance
             */
            Admit.prototype.datacenter = "";

            /**
             * Creates a new Admit instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Admit
             * @static
             * @param {konsul.federation.Admit.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Admit} Admit instance
             * @type {{
             *   (properties: konsul.federation.Admit.$Shape): konsul.federation.Admit & konsul.federation.Admit.$Shape;
             *   (properties?: konsul.federation.Admit.$Properties): konsul.federation.Admit;
             * }}
             */
            Admit.create = function(properties) {
                return new Admit(properties);
            };

            /**
             * Encodes the specified Admit message. Does not implicitly {@link konsul.federation.Admit.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Admit
             * @static
             * @param {konsul.federation.Admit.$Properties} message Admit message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Admit.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.datacenter != null && $Object.hasOwnProperty.call(message, "datacenter") && message.datacenter !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.datacenter);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes an Admit message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Admit
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Admit & konsul.federation.Admit.$Shape} Admit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Admit.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Admit();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.datacenter = value;
                            else
                                delete message.datacenter;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Admit;
        })();

        federation.Remove = (function() {

            /**
             * Properties of a Remove.
             * @typedef {Object} konsul.federation.Remove.$Properties
             * @property {string|null} [datacenter] Remove datacenter
             * @property {number|null} [epoch] Remove epoch
             * @property {string|null} [secret] Remove secret
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Remove.
             * @memberof konsul.federation
             * @interface IRemove
             * @augments konsul.federation.Remove.$Properties
             * @deprecated Use konsul.federation.Remove.$Properties instead.
             */

            /**
             * Shape of a Remove.
             * @typedef {konsul.federation.Remove.$Properties} konsul.federation.Remove.$Shape
             */

            /**
             * Constructs a new Remove.
             * @memberof konsul.federation
             * @classdesc Represents a Remove.
             * @constructor
             * @param {konsul.federation.Remove.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Remove = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Remove datacenter.
             * @member {string} datacenter
             * @memberof konsul.federation.Remove
             * @instance
             */
            Remove.prototype.datacenter = "";

            /**
             * Remove epoch.
             * @member {number} epoch
             * @memberof konsul.federation.Remove
             * @instance
             */
            Remove.prototype.epoch = 0;

            /**
             * Remove secret.
             * @member {string} secret
             * @memberof konsul.federation.Remove
             * @instance
             */
            Remove.prototype.secret = "";

            /**
             * Creates a new Remove instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Remove
             * @static
             * @param {konsul.federation.Remove.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Remove} Remove instance
             * @type {{
             *   (properties: konsul.federation.Remove.$Shape): konsul.federation.Remove & konsul.federation.Remove.$Shape;
             *   (properties?: konsul.federation.Remove.$Properties): konsul.federation.Remove;
             * }}
             */
            Remove.create = function(properties) {
                return new Remove(properties);
            };

            /**
             * Encodes the specified Remove message. Does not implicitly {@link konsul.federation.Remove.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Remove
             * @static
             * @param {konsul.federation.Remove.$Properties} message Remove message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Remove.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.datacenter != null && $Object.hasOwnProperty.call(message, "datacenter") && message.datacenter !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.datacenter);
                if (message.epoch != null && $Object.hasOwnProperty.call(message, "epoch") && message.epoch !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.epoch);
                if (message.secret != null && $Object.hasOwnProperty.call(message, "secret") && message.secret !== "")
                    writer.uint32(/* id 3, wireType 2 =*/26).string(message.secret);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Remove message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Remove
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Remove & konsul.federation.Remove.$Shape} Remove
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Remove.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Remove();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.datacenter = value;
                            else
                                delete message.datacenter;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.epoch = value;
                            else
                                delete message.epoch;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.secret = value;
                            else
                                delete message.secret;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Remove;
        })();

        federation.Hear = (function() {

            /**
             * Properties of a Hear.
             * @typedef {Object} konsul.federation.Hear.$Properties
             * @property {string|null} [from] Hear from
             * @property {konsul.federation.Message.$Properties|null} [message] Hear message
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Hear.
             * @memberof konsul.federation
             * @interface IHear
             * @augments konsul.federation.Hear.$Properties
             * @deprecated Use konsul.federation.Hear.$Properties instead.
             */

            /**
             * Shape of a Hear.
             * @typedef {{
             *   from?: string|null;
             *   message?: konsul.federation.Message.$Shape|null;
             *   $unknowns?: Array.<Uint8Array>;
             * }} konsul.federation.Hear.$Shape
             */

            /**
             * Constructs a new Hear.
             * @memberof konsul.federation
             * @classdesc Represents a Hear.
             * @constructor
             * @param {konsul.federation.Hear.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Hear = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Hear from.
             * @member {string} from
             * @memberof konsul.federation.Hear
             * @instance
             */
            Hear.prototype.from = "";

            /**
             * Hear message.
             * @member {konsul.federation.Message.$Properties|null|undefined} message
             * @memberof konsul.federation.Hear
             * @instance
             */
            Hear.prototype.message = null;

            /**
             * Creates a new Hear instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Hear
             * @static
             * @param {konsul.federation.Hear.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Hear} Hear instance
             * @type {{
             *   (properties: konsul.federation.Hear.$Shape): konsul.federation.Hear & konsul.federation.Hear.$Shape;
             *   (properties?: konsul.federation.Hear.$Properties): konsul.federation.Hear;
             * }}
             */
            Hear.create = function(properties) {
                return new Hear(properties);
            };

            /**
             * Encodes the specified Hear message. Does not implicitly {@link konsul.federation.Hear.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Hear
             * @static
             * @param {konsul.federation.Hear.$Properties} message Hear message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Hear.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && message.from !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.from);
                if (message.message != null && $Object.hasOwnProperty.call(message, "message"))
                    $root.konsul.federation.Message.encode(message.message, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Hear message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Hear
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Hear & konsul.federation.Hear.$Shape} Hear
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Hear.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Hear();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.message = $root.konsul.federation.Message.decode(reader, reader.size(), $undefined, _depth + 1, message.message);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Hear;
        })();

        federation.Promote = (function() {

            /**
             * Properties of a Promote.
             * @typedef {Object} konsul.federation.Promote.$Properties
             * @property {number|null} [epoch] Promote epoch
             * @property {konsul.federation.Patience|null} [without] Promote without
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Promote.
             * @memberof konsul.federation
             * @interface IPromote
             * @augments konsul.federation.Promote.$Properties
             * @deprecated Use konsul.federation.Promote.$Properties instead.
             */

            /**
             * Shape of a Promote.
             * @typedef {konsul.federation.Promote.$Properties} konsul.federation.Promote.$Shape
             */

            /**
             * Constructs a new Promote.
             * @memberof konsul.federation
             * @classdesc Represents a Promote.
             * @constructor
             * @param {konsul.federation.Promote.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Promote = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Promote epoch.
             * @member {number} epoch
             * @memberof konsul.federation.Promote
             * @instance
             */
            Promote.prototype.epoch = 0;

            /**
             * Promote without.
             * @member {konsul.federation.Patience} without
             * @memberof konsul.federation.Promote
             * @instance
             */
            Promote.prototype.without = 0;

            /**
             * Creates a new Promote instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Promote
             * @static
             * @param {konsul.federation.Promote.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Promote} Promote instance
             * @type {{
             *   (properties: konsul.federation.Promote.$Shape): konsul.federation.Promote & konsul.federation.Promote.$Shape;
             *   (properties?: konsul.federation.Promote.$Properties): konsul.federation.Promote;
             * }}
             */
            Promote.create = function(properties) {
                return new Promote(properties);
            };

            /**
             * Encodes the specified Promote message. Does not implicitly {@link konsul.federation.Promote.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Promote
             * @static
             * @param {konsul.federation.Promote.$Properties} message Promote message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Promote.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.epoch != null && $Object.hasOwnProperty.call(message, "epoch") && message.epoch !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.epoch);
                if (message.without != null && $Object.hasOwnProperty.call(message, "without") && message.without !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).int32(message.without);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Promote message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Promote
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Promote & konsul.federation.Promote.$Shape} Promote
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Promote.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Promote();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.epoch = value;
                            else
                                delete message.epoch;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.without = value;
                            else
                                delete message.without;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Promote;
        })();

        /**
         * Patience enum.
         * @name konsul.federation.Patience
         * @enum {number}
         * @property {number} NOBODY=0 NOBODY value
         * @property {number} SILENT=1 SILENT value
         * @property {number} UNMERGED=2 UNMERGED value
         */
        federation.Patience = (function() {
            const valuesById = $Object.create(null), values = $Object.create(valuesById);
            values[valuesById[0] = "NOBODY"] = 0;
            values[valuesById[1] = "SILENT"] = 1;
            values[valuesById[2] = "UNMERGED"] = 2;
            return values;
        })();

        federation.Freeze = (function() {

            /**
             * Properties of a Freeze.
             * @typedef {Object} konsul.federation.Freeze.$Properties
             * @property {string|null} [to] Freeze to
             * @property {string|null} [token] Freeze token
             * @property {number|null} [epoch] Freeze epoch
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Freeze.
             * @memberof konsul.federation
             * @interface IFreeze
             * @augments konsul.federation.Freeze.$Properties
             * @deprecated Use konsul.federation.Freeze.$Properties instead.
             */

            /**
             * Shape of a Freeze.
             * @typedef {konsul.federation.Freeze.$Properties} konsul.federation.Freeze.$Shape
             */

            /**
             * Constructs a new Freeze.
             * @memberof konsul.federation
             * @classdesc Represents a Freeze.
             * @constructor
             * @param {konsul.federation.Freeze.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Freeze = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Freeze to.
             * @member {string} to
             * @memberof konsul.federation.Freeze
             * @instance
             */
            Freeze.prototype.to = "";

            /**
             * Freeze token.
             * @member {string} token
             * @memberof konsul.federation.Freeze
             * @instance
             */
            Freeze.prototype.token = "";

            /**
             * Freeze epoch.
             * @member {number} epoch
             * @memberof konsul.federation.Freeze
             * @instance
             */
            Freeze.prototype.epoch = 0;

            /**
             * Creates a new Freeze instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Freeze
             * @static
             * @param {konsul.federation.Freeze.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Freeze} Freeze instance
             * @type {{
             *   (properties: konsul.federation.Freeze.$Shape): konsul.federation.Freeze & konsul.federation.Freeze.$Shape;
             *   (properties?: konsul.federation.Freeze.$Properties): konsul.federation.Freeze;
             * }}
             */
            Freeze.create = function(properties) {
                return new Freeze(properties);
            };

            /**
             * Encodes the specified Freeze message. Does not implicitly {@link konsul.federation.Freeze.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Freeze
             * @static
             * @param {konsul.federation.Freeze.$Properties} message Freeze message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Freeze.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.to != null && $Object.hasOwnProperty.call(message, "to") && message.to !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.to);
                if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.token);
                if (message.epoch != null && $Object.hasOwnProperty.call(message, "epoch") && message.epoch !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.epoch);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Freeze message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Freeze
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Freeze & konsul.federation.Freeze.$Shape} Freeze
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Freeze.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Freeze();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.to = value;
                            else
                                delete message.to;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.token = value;
                            else
                                delete message.token;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.epoch = value;
                            else
                                delete message.epoch;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Freeze;
        })();

        federation.HandOver = (function() {

            /**
             * Properties of a HandOver.
             * @typedef {Object} konsul.federation.HandOver.$Properties
             * @property {string|null} [from] HandOver from
             * @property {konsul.federation.Proof.$Properties|null} [proof] HandOver proof
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a HandOver.
             * @memberof konsul.federation
             * @interface IHandOver
             * @augments konsul.federation.HandOver.$Properties
             * @deprecated Use konsul.federation.HandOver.$Properties instead.
             */

            /**
             * Shape of a HandOver.
             * @typedef {konsul.federation.HandOver.$Properties} konsul.federation.HandOver.$Shape
             */

            /**
             * Constructs a new HandOver.
             * @memberof konsul.federation
             * @classdesc Represents a HandOver.
             * @constructor
             * @param {konsul.federation.HandOver.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const HandOver = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * HandOver from.
             * @member {string} from
             * @memberof konsul.federation.HandOver
             * @instance
             */
            HandOver.prototype.from = "";

            /**
             * HandOver proof.
             * @member {konsul.federation.Proof.$Properties|null|undefined} proof
             * @memberof konsul.federation.HandOver
             * @instance
             */
            HandOver.prototype.proof = null;

            /**
             * Creates a new HandOver instance using the specified properties.
             * @function create
             * @memberof konsul.federation.HandOver
             * @static
             * @param {konsul.federation.HandOver.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.HandOver} HandOver instance
             * @type {{
             *   (properties: konsul.federation.HandOver.$Shape): konsul.federation.HandOver & konsul.federation.HandOver.$Shape;
             *   (properties?: konsul.federation.HandOver.$Properties): konsul.federation.HandOver;
             * }}
             */
            HandOver.create = function(properties) {
                return new HandOver(properties);
            };

            /**
             * Encodes the specified HandOver message. Does not implicitly {@link konsul.federation.HandOver.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.HandOver
             * @static
             * @param {konsul.federation.HandOver.$Properties} message HandOver message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            HandOver.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && message.from !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.from);
                if (message.proof != null && $Object.hasOwnProperty.call(message, "proof"))
                    $root.konsul.federation.Proof.encode(message.proof, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a HandOver message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.HandOver
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.HandOver & konsul.federation.HandOver.$Shape} HandOver
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            HandOver.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.HandOver();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.proof = $root.konsul.federation.Proof.decode(reader, reader.size(), $undefined, _depth + 1, message.proof);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return HandOver;
        })();

        federation.GlobalWrite = (function() {

            /**
             * Properties of a GlobalWrite.
             * @typedef {Object} konsul.federation.GlobalWrite.$Properties
             * @property {konsul.federation.Claim.$Properties|null} [claim] GlobalWrite claim
             * @property {string|null} [id] GlobalWrite id
             * @property {Array.<konsul.federation.WriteOperation.$Properties>|null} [operations] GlobalWrite operations
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a GlobalWrite.
             * @memberof konsul.federation
             * @interface IGlobalWrite
             * @augments konsul.federation.GlobalWrite.$Properties
             * @deprecated Use konsul.federation.GlobalWrite.$Properties instead.
             */

            /**
             * Shape of a GlobalWrite.
             * @typedef {konsul.federation.GlobalWrite.$Properties} konsul.federation.GlobalWrite.$Shape
             */

            /**
             * Constructs a new GlobalWrite.
             * @memberof konsul.federation
             * @classdesc Represents a GlobalWrite.
             * @constructor
             * @param {konsul.federation.GlobalWrite.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const GlobalWrite = function (properties) {
                this.operations = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * GlobalWrite claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.GlobalWrite
             * @instance
             */
            GlobalWrite.prototype.claim = null;

            /**
             * GlobalWrite id.
             * @member {string|null|undefined} id
             * @memberof konsul.federation.GlobalWrite
             * @instance
             */
            GlobalWrite.prototype.id = null;

            /**
             * GlobalWrite operations.
             * @member {Array.<konsul.federation.WriteOperation.$Properties>} operations
             * @memberof konsul.federation.GlobalWrite
             * @instance
             */
            GlobalWrite.prototype.operations = $util.emptyArray;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(GlobalWrite.prototype, "_id", {
                get: $util.oneOfGetter($oneOfFields = ["id"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new GlobalWrite instance using the specified properties.
             * @function create
             * @memberof konsul.federation.GlobalWrite
             * @static
             * @param {konsul.federation.GlobalWrite.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.GlobalWrite} GlobalWrite instance
             * @type {{
             *   (properties: konsul.federation.GlobalWrite.$Shape): konsul.federation.GlobalWrite & konsul.federation.GlobalWrite.$Shape;
             *   (properties?: konsul.federation.GlobalWrite.$Properties): konsul.federation.GlobalWrite;
             * }}
             */
            GlobalWrite.create = function(properties) {
                return new GlobalWrite(properties);
            };

            /**
             * Encodes the specified GlobalWrite message. Does not implicitly {@link konsul.federation.GlobalWrite.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.GlobalWrite
             * @static
             * @param {konsul.federation.GlobalWrite.$Properties} message GlobalWrite message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            GlobalWrite.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.id != null && $Object.hasOwnProperty.call(message, "id"))
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.id);
                if (message.operations != null && message.operations.length)
                    for (let i = 0; i < message.operations.length; ++i)
                        $root.konsul.federation.WriteOperation.encode(message.operations[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a GlobalWrite message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.GlobalWrite
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.GlobalWrite & konsul.federation.GlobalWrite.$Shape} GlobalWrite
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            GlobalWrite.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.GlobalWrite();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.id = reader.stringVerify();
                            message._id = "id";
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.operations && message.operations.length))
                                message.operations = [];
                            message.operations.push($root.konsul.federation.WriteOperation.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return GlobalWrite;
        })();

        federation.WriteOperation = (function() {

            /**
             * Properties of a WriteOperation.
             * @typedef {Object} konsul.federation.WriteOperation.$Properties
             * @property {konsul.federation.WriteOperation.Type|null} [type] WriteOperation type
             * @property {string|null} [key] WriteOperation key
             * @property {number|null} [kind] WriteOperation kind
             * @property {Uint8Array|null} [value] WriteOperation value
             * @property {konsul.federation.Version.$Properties|null} [expected] WriteOperation expected
             * @property {boolean|null} [isExpectedAbsent] WriteOperation isExpectedAbsent
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a WriteOperation.
             * @memberof konsul.federation
             * @interface IWriteOperation
             * @augments konsul.federation.WriteOperation.$Properties
             * @deprecated Use konsul.federation.WriteOperation.$Properties instead.
             */

            /**
             * Shape of a WriteOperation.
             * @typedef {konsul.federation.WriteOperation.$Properties} konsul.federation.WriteOperation.$Shape
             */

            /**
             * Constructs a new WriteOperation.
             * @memberof konsul.federation
             * @classdesc Represents a WriteOperation.
             * @constructor
             * @param {konsul.federation.WriteOperation.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const WriteOperation = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * WriteOperation type.
             * @member {konsul.federation.WriteOperation.Type} type
             * @memberof konsul.federation.WriteOperation
             * @instance
             */
            WriteOperation.prototype.type = 0;

            /**
             * WriteOperation key.
             * @member {string} key
             * @memberof konsul.federation.WriteOperation
             * @instance
             */
            WriteOperation.prototype.key = "";

            /**
             * WriteOperation kind.
             * @member {number} kind
             * @memberof konsul.federation.WriteOperation
             * @instance
             */
            WriteOperation.prototype.kind = 0;

            /**
             * WriteOperation value.
             * @member {Uint8Array} value
             * @memberof konsul.federation.WriteOperation
             * @instance
             */
            WriteOperation.prototype.value = $util.newBuffer([]);

            /**
             * WriteOperation expected.
             * @member {konsul.federation.Version.$Properties|null|undefined} expected
             * @memberof konsul.federation.WriteOperation
             * @instance
             */
            WriteOperation.prototype.expected = null;

            /**
             * WriteOperation isExpectedAbsent.
             * @member {boolean} isExpectedAbsent
             * @memberof konsul.federation.WriteOperation
             * @instance
             */
            WriteOperation.prototype.isExpectedAbsent = false;

            /**
             * Creates a new WriteOperation instance using the specified properties.
             * @function create
             * @memberof konsul.federation.WriteOperation
             * @static
             * @param {konsul.federation.WriteOperation.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.WriteOperation} WriteOperation instance
             * @type {{
             *   (properties: konsul.federation.WriteOperation.$Shape): konsul.federation.WriteOperation & konsul.federation.WriteOperation.$Shape;
             *   (properties?: konsul.federation.WriteOperation.$Properties): konsul.federation.WriteOperation;
             * }}
             */
            WriteOperation.create = function(properties) {
                return new WriteOperation(properties);
            };

            /**
             * Encodes the specified WriteOperation message. Does not implicitly {@link konsul.federation.WriteOperation.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.WriteOperation
             * @static
             * @param {konsul.federation.WriteOperation.$Properties} message WriteOperation message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            WriteOperation.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.type != null && $Object.hasOwnProperty.call(message, "type") && message.type !== 0)
                    writer.uint32(/* id 1, wireType 0 =*/8).int32(message.type);
                if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key !== "")
                    writer.uint32(/* id 2, wireType 2 =*/18).string(message.key);
                if (message.kind != null && $Object.hasOwnProperty.call(message, "kind") && message.kind !== 0)
                    writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.kind);
                if (message.value != null && $Object.hasOwnProperty.call(message, "value") && message.value.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.value);
                if (message.expected != null && $Object.hasOwnProperty.call(message, "expected"))
                    $root.konsul.federation.Version.encode(message.expected, writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.isExpectedAbsent != null && $Object.hasOwnProperty.call(message, "isExpectedAbsent") && message.isExpectedAbsent !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.isExpectedAbsent);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a WriteOperation message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.WriteOperation
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.WriteOperation & konsul.federation.WriteOperation.$Shape} WriteOperation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            WriteOperation.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.WriteOperation();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.type = value;
                            else
                                delete message.type;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.key = value;
                            else
                                delete message.key;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.uint32())
                                message.kind = value;
                            else
                                delete message.kind;
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.value = value;
                            else
                                delete message.value;
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.expected = $root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1, message.expected);
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isExpectedAbsent = value;
                            else
                                delete message.isExpectedAbsent;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            /**
             * Type enum.
             * @name konsul.federation.WriteOperation.Type
             * @enum {number}
             * @property {number} SET=0 SET value
             * @property {number} DELETE=1 DELETE value
             * @property {number} DELETE_PREFIX=2 DELETE_PREFIX value
             * @property {number} CHECK=3 CHECK value
             */
            WriteOperation.Type = (function() {
                const valuesById = $Object.create(null), values = $Object.create(valuesById);
                values[valuesById[0] = "SET"] = 0;
                values[valuesById[1] = "DELETE"] = 1;
                values[valuesById[2] = "DELETE_PREFIX"] = 2;
                values[valuesById[3] = "CHECK"] = 3;
                return values;
            })();

            return WriteOperation;
        })();

        federation.TakeOver = (function() {

            /**
             * Properties of a TakeOver.
             * @typedef {Object} konsul.federation.TakeOver.$Properties
             * @property {number|null} [revision] TakeOver revision
             * @property {konsul.federation.Claim.$Properties|null} [claim] TakeOver claim
             * @property {Array.<konsul.federation.Run.$Properties>|null} [line] TakeOver line
             * @property {Array.<string>|null} [members] TakeOver members
             * @property {Array.<string>|null} [gone] TakeOver gone
             * @property {Array.<konsul.federation.ReplicatedEntry.$Properties>|null} [entries] TakeOver entries
             * @property {Array.<string>|null} [absent] TakeOver absent
             * @property {boolean|null} [isCompared] TakeOver isCompared
             * @property {konsul.federation.CatchUp.$Properties|null} [rest] TakeOver rest
             * @property {string|null} [from] TakeOver from
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a TakeOver.
             * @memberof konsul.federation
             * @interface ITakeOver
             * @augments konsul.federation.TakeOver.$Properties
             * @deprecated Use konsul.federation.TakeOver.$Properties instead.
             */

            /**
             * Shape of a TakeOver.
             * @typedef {konsul.federation.TakeOver.$Properties} konsul.federation.TakeOver.$Shape
             */

            /**
             * Constructs a new TakeOver.
             * @memberof konsul.federation
             * @classdesc Represents a TakeOver.
             * @constructor
             * @param {konsul.federation.TakeOver.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const TakeOver = function (properties) {
                this.line = [];
                this.members = [];
                this.gone = [];
                this.entries = [];
                this.absent = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * TakeOver revision.
             * @member {number} revision
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * TakeOver claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.claim = null;

            /**
             * TakeOver line.
             * @member {Array.<konsul.federation.Run.$Properties>} line
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.line = $util.emptyArray;

            /**
             * TakeOver members.
             * @member {Array.<string>} members
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.members = $util.emptyArray;

            /**
             * TakeOver gone.
             * @member {Array.<string>} gone
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.gone = $util.emptyArray;

            /**
             * TakeOver entries.
             * @member {Array.<konsul.federation.ReplicatedEntry.$Properties>} entries
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.entries = $util.emptyArray;

            /**
             * TakeOver absent.
             * @member {Array.<string>} absent
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.absent = $util.emptyArray;

            /**
             * TakeOver isCompared.
             * @member {boolean} isCompared
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.isCompared = false;

            /**
             * TakeOver rest.
             * @member {konsul.federation.CatchUp.$Properties|null|undefined} rest
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.rest = null;

            /**
             * TakeOver from.
             * @member {string} from
             * @memberof konsul.federation.TakeOver
             * @instance
             */
            TakeOver.prototype.from = "";

            /**
             * Creates a new TakeOver instance using the specified properties.
             * @function create
             * @memberof konsul.federation.TakeOver
             * @static
             * @param {konsul.federation.TakeOver.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.TakeOver} TakeOver instance
             * @type {{
             *   (properties: konsul.federation.TakeOver.$Shape): konsul.federation.TakeOver & konsul.federation.TakeOver.$Shape;
             *   (properties?: konsul.federation.TakeOver.$Properties): konsul.federation.TakeOver;
             * }}
             */
            TakeOver.create = function(properties) {
                return new TakeOver(properties);
            };

            /**
             * Encodes the specified TakeOver message. Does not implicitly {@link konsul.federation.TakeOver.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.TakeOver
             * @static
             * @param {konsul.federation.TakeOver.$Properties} message TakeOver message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            TakeOver.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.revision);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.line != null && message.line.length)
                    for (let i = 0; i < message.line.length; ++i)
                        $root.konsul.federation.Run.encode(message.line[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.members != null && message.members.length)
                    for (let i = 0; i < message.members.length; ++i)
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.members[i]);
                if (message.gone != null && message.gone.length)
                    for (let i = 0; i < message.gone.length; ++i)
                        writer.uint32(/* id 5, wireType 2 =*/42).string(message.gone[i]);
                if (message.entries != null && message.entries.length)
                    for (let i = 0; i < message.entries.length; ++i)
                        $root.konsul.federation.ReplicatedEntry.encode(message.entries[i], writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.absent != null && message.absent.length)
                    for (let i = 0; i < message.absent.length; ++i)
                        writer.uint32(/* id 7, wireType 2 =*/58).string(message.absent[i]);
                if (message.isCompared != null && $Object.hasOwnProperty.call(message, "isCompared") && message.isCompared !== false)
                    writer.uint32(/* id 8, wireType 0 =*/64).bool(message.isCompared);
                if (message.rest != null && $Object.hasOwnProperty.call(message, "rest"))
                    $root.konsul.federation.CatchUp.encode(message.rest, writer.uint32(/* id 9, wireType 2 =*/74).fork(), _depth + 1).ldelim();
                if (message.from != null && $Object.hasOwnProperty.call(message, "from") && message.from !== "")
                    writer.uint32(/* id 10, wireType 2 =*/82).string(message.from);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a TakeOver message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.TakeOver
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.TakeOver & konsul.federation.TakeOver.$Shape} TakeOver
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            TakeOver.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.TakeOver();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.line && message.line.length))
                                message.line = [];
                            message.line.push($root.konsul.federation.Run.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.members && message.members.length))
                                message.members = [];
                            message.members.push(reader.stringVerify());
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            if (!(message.gone && message.gone.length))
                                message.gone = [];
                            message.gone.push(reader.stringVerify());
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            if (!(message.entries && message.entries.length))
                                message.entries = [];
                            message.entries.push($root.konsul.federation.ReplicatedEntry.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 7: {
                            if (wireType !== 2)
                                break;
                            if (!(message.absent && message.absent.length))
                                message.absent = [];
                            message.absent.push(reader.stringVerify());
                            continue;
                        }
                    case 8: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isCompared = value;
                            else
                                delete message.isCompared;
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.rest = $root.konsul.federation.CatchUp.decode(reader, reader.size(), $undefined, _depth + 1, message.rest);
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.from = value;
                            else
                                delete message.from;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return TakeOver;
        })();

        federation.CatchUp = (function() {

            /**
             * Properties of a CatchUp.
             * @typedef {Object} konsul.federation.CatchUp.$Properties
             * @property {konsul.federation.Position.$Properties|null} [position] CatchUp position
             * @property {Uint8Array|null} [by] CatchUp by
             * @property {konsul.federation.Version.$Properties|null} [top] CatchUp top
             * @property {Array.<number>|null} [todo] CatchUp todo
             * @property {string|null} [after] CatchUp after
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a CatchUp.
             * @memberof konsul.federation
             * @interface ICatchUp
             * @augments konsul.federation.CatchUp.$Properties
             * @deprecated Use konsul.federation.CatchUp.$Properties instead.
             */

            /**
             * Shape of a CatchUp.
             * @typedef {konsul.federation.CatchUp.$Properties} konsul.federation.CatchUp.$Shape
             */

            /**
             * Constructs a new CatchUp.
             * @memberof konsul.federation
             * @classdesc Represents a CatchUp.
             * @constructor
             * @param {konsul.federation.CatchUp.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const CatchUp = function (properties) {
                this.todo = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * CatchUp position.
             * @member {konsul.federation.Position.$Properties|null|undefined} position
             * @memberof konsul.federation.CatchUp
             * @instance
             */
            CatchUp.prototype.position = null;

            /**
             * CatchUp by.
             * @member {Uint8Array} by
             * @memberof konsul.federation.CatchUp
             * @instance
             */
            CatchUp.prototype.by = $util.newBuffer([]);

            /**
             * CatchUp top.
             * @member {konsul.federation.Version.$Properties|null|undefined} top
             * @memberof konsul.federation.CatchUp
             * @instance
             */
            CatchUp.prototype.top = null;

            /**
             * CatchUp todo.
             * @member {Array.<number>} todo
             * @memberof konsul.federation.CatchUp
             * @instance
             */
            CatchUp.prototype.todo = $util.emptyArray;

            /**
             * CatchUp after.
             * @member {string|null|undefined} after
             * @memberof konsul.federation.CatchUp
             * @instance
             */
            CatchUp.prototype.after = null;

            // OneOf field names bound to virtual getters and setters
            let $oneOfFields;

            // Virtual OneOf for proto3 optional field
            $Object.defineProperty(CatchUp.prototype, "_after", {
                get: $util.oneOfGetter($oneOfFields = ["after"]),
                set: $util.oneOfSetter($oneOfFields)
            });

            /**
             * Creates a new CatchUp instance using the specified properties.
             * @function create
             * @memberof konsul.federation.CatchUp
             * @static
             * @param {konsul.federation.CatchUp.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.CatchUp} CatchUp instance
             * @type {{
             *   (properties: konsul.federation.CatchUp.$Shape): konsul.federation.CatchUp & konsul.federation.CatchUp.$Shape;
             *   (properties?: konsul.federation.CatchUp.$Properties): konsul.federation.CatchUp;
             * }}
             */
            CatchUp.create = function(properties) {
                return new CatchUp(properties);
            };

            /**
             * Encodes the specified CatchUp message. Does not implicitly {@link konsul.federation.CatchUp.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.CatchUp
             * @static
             * @param {konsul.federation.CatchUp.$Properties} message CatchUp message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            CatchUp.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.position != null && $Object.hasOwnProperty.call(message, "position"))
                    $root.konsul.federation.Position.encode(message.position, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.by != null && $Object.hasOwnProperty.call(message, "by") && message.by.length)
                    writer.uint32(/* id 2, wireType 2 =*/18).bytes(message.by);
                if (message.top != null && $Object.hasOwnProperty.call(message, "top"))
                    $root.konsul.federation.Version.encode(message.top, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.todo != null && message.todo.length)
                    writer.uint32(/* id 4, wireType 2 =*/34).uint32s(message.todo);
                if (message.after != null && $Object.hasOwnProperty.call(message, "after"))
                    writer.uint32(/* id 5, wireType 2 =*/42).string(message.after);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a CatchUp message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.CatchUp
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.CatchUp & konsul.federation.CatchUp.$Shape} CatchUp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            CatchUp.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.CatchUp();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.position = $root.konsul.federation.Position.decode(reader, reader.size(), $undefined, _depth + 1, message.position);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.bytes()).length)
                                message.by = value;
                            else
                                delete message.by;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.top = $root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1, message.top);
                            continue;
                        }
                    case 4: {
                            if (wireType === 2) {
                                if (!(message.todo && message.todo.length))
                                    message.todo = [];
                                reader.uint32s(message.todo);
                                continue;
                            }
                            if (wireType !== 0)
                                break;
                            if (!(message.todo && message.todo.length))
                                message.todo = [];
                            message.todo.push(reader.uint32());
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.after = reader.stringVerify();
                            message._after = "after";
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return CatchUp;
        })();

        federation.ColdStart = (function() {

            /**
             * Properties of a ColdStart.
             * @typedef {Object} konsul.federation.ColdStart.$Properties
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a ColdStart.
             * @memberof konsul.federation
             * @interface IColdStart
             * @augments konsul.federation.ColdStart.$Properties
             * @deprecated Use konsul.federation.ColdStart.$Properties instead.
             */

            /**
             * Shape of a ColdStart.
             * @typedef {konsul.federation.ColdStart.$Properties} konsul.federation.ColdStart.$Shape
             */

            /**
             * Constructs a new ColdStart.
             * @memberof konsul.federation
             * @classdesc Represents a ColdStart.
             * @constructor
             * @param {konsul.federation.ColdStart.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const ColdStart = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Creates a new ColdStart instance using the specified properties.
             * @function create
             * @memberof konsul.federation.ColdStart
             * @static
             * @param {konsul.federation.ColdStart.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.ColdStart} ColdStart instance
             * @type {{
             *   (properties: konsul.federation.ColdStart.$Shape): konsul.federation.ColdStart & konsul.federation.ColdStart.$Shape;
             *   (properties?: konsul.federation.ColdStart.$Properties): konsul.federation.ColdStart;
             * }}
             */
            ColdStart.create = function(properties) {
                return new ColdStart(properties);
            };

            /**
             * Encodes the specified ColdStart message. Does not implicitly {@link konsul.federation.ColdStart.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.ColdStart
             * @static
             * @param {konsul.federation.ColdStart.$Properties} message ColdStart message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            ColdStart.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a ColdStart message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.ColdStart
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.ColdStart & konsul.federation.ColdStart.$Shape} ColdStart
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            ColdStart.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.ColdStart();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    reader.skipType(tag & 7, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return ColdStart;
        })();

        federation.Restore = (function() {

            /**
             * Properties of a Restore.
             * @typedef {Object} konsul.federation.Restore.$Properties
             * @property {konsul.federation.FederationRecord.$Properties|null} [record] Restore record
             * @property {number|null} [revision] Restore revision
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Restore.
             * @memberof konsul.federation
             * @interface IRestore
             * @augments konsul.federation.Restore.$Properties
             * @deprecated Use konsul.federation.Restore.$Properties instead.
             */

            /**
             * Shape of a Restore.
             * @typedef {konsul.federation.Restore.$Properties} konsul.federation.Restore.$Shape
             */

            /**
             * Constructs a new Restore.
             * @memberof konsul.federation
             * @classdesc Represents a Restore.
             * @constructor
             * @param {konsul.federation.Restore.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Restore = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Restore record.
             * @member {konsul.federation.FederationRecord.$Properties|null|undefined} record
             * @memberof konsul.federation.Restore
             * @instance
             */
            Restore.prototype.record = null;

            /**
             * Restore revision.
             * @member {number} revision
             * @memberof konsul.federation.Restore
             * @instance
             */
            Restore.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Creates a new Restore instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Restore
             * @static
             * @param {konsul.federation.Restore.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Restore} Restore instance
             * @type {{
             *   (properties: konsul.federation.Restore.$Shape): konsul.federation.Restore & konsul.federation.Restore.$Shape;
             *   (properties?: konsul.federation.Restore.$Properties): konsul.federation.Restore;
             * }}
             */
            Restore.create = function(properties) {
                return new Restore(properties);
            };

            /**
             * Encodes the specified Restore message. Does not implicitly {@link konsul.federation.Restore.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Restore
             * @static
             * @param {konsul.federation.Restore.$Properties} message Restore message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Restore.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.record != null && $Object.hasOwnProperty.call(message, "record"))
                    $root.konsul.federation.FederationRecord.encode(message.record, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 2, wireType 0 =*/16).uint64(message.revision);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Restore message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Restore
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Restore & konsul.federation.Restore.$Shape} Restore
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Restore.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Restore();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.record = $root.konsul.federation.FederationRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.record);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Restore;
        })();

        federation.Reap = (function() {

            /**
             * Properties of a Reap.
             * @typedef {Object} konsul.federation.Reap.$Properties
             * @property {Array.<string>|null} [keys] Reap keys
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Reap.
             * @memberof konsul.federation
             * @interface IReap
             * @augments konsul.federation.Reap.$Properties
             * @deprecated Use konsul.federation.Reap.$Properties instead.
             */

            /**
             * Shape of a Reap.
             * @typedef {konsul.federation.Reap.$Properties} konsul.federation.Reap.$Shape
             */

            /**
             * Constructs a new Reap.
             * @memberof konsul.federation
             * @classdesc Represents a Reap.
             * @constructor
             * @param {konsul.federation.Reap.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Reap = function (properties) {
                this.keys = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Reap keys.
             * @member {Array.<string>} keys
             * @memberof konsul.federation.Reap
             * @instance
             */
            Reap.prototype.keys = $util.emptyArray;

            /**
             * Creates a new Reap instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Reap
             * @static
             * @param {konsul.federation.Reap.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Reap} Reap instance
             * @type {{
             *   (properties: konsul.federation.Reap.$Shape): konsul.federation.Reap & konsul.federation.Reap.$Shape;
             *   (properties?: konsul.federation.Reap.$Properties): konsul.federation.Reap;
             * }}
             */
            Reap.create = function(properties) {
                return new Reap(properties);
            };

            /**
             * Encodes the specified Reap message. Does not implicitly {@link konsul.federation.Reap.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Reap
             * @static
             * @param {konsul.federation.Reap.$Properties} message Reap message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Reap.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.keys != null && message.keys.length)
                    for (let i = 0; i < message.keys.length; ++i)
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.keys[i]);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Reap message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Reap
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Reap & konsul.federation.Reap.$Shape} Reap
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Reap.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Reap();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if (!(message.keys && message.keys.length))
                                message.keys = [];
                            message.keys.push(reader.stringVerify());
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Reap;
        })();

        federation.Settle = (function() {

            /**
             * Properties of a Settle.
             * @typedef {Object} konsul.federation.Settle.$Properties
             * @property {number|null} [revision] Settle revision
             * @property {Array.<string>|null} [keys] Settle keys
             * @property {boolean|null} [isLast] Settle isLast
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Settle.
             * @memberof konsul.federation
             * @interface ISettle
             * @augments konsul.federation.Settle.$Properties
             * @deprecated Use konsul.federation.Settle.$Properties instead.
             */

            /**
             * Shape of a Settle.
             * @typedef {konsul.federation.Settle.$Properties} konsul.federation.Settle.$Shape
             */

            /**
             * Constructs a new Settle.
             * @memberof konsul.federation
             * @classdesc Represents a Settle.
             * @constructor
             * @param {konsul.federation.Settle.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Settle = function (properties) {
                this.keys = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Settle revision.
             * @member {number} revision
             * @memberof konsul.federation.Settle
             * @instance
             */
            Settle.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * Settle keys.
             * @member {Array.<string>} keys
             * @memberof konsul.federation.Settle
             * @instance
             */
            Settle.prototype.keys = $util.emptyArray;

            /**
             * Settle isLast.
             * @member {boolean} isLast
             * @memberof konsul.federation.Settle
             * @instance
             */
            Settle.prototype.isLast = false;

            /**
             * Creates a new Settle instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Settle
             * @static
             * @param {konsul.federation.Settle.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Settle} Settle instance
             * @type {{
             *   (properties: konsul.federation.Settle.$Shape): konsul.federation.Settle & konsul.federation.Settle.$Shape;
             *   (properties?: konsul.federation.Settle.$Properties): konsul.federation.Settle;
             * }}
             */
            Settle.create = function(properties) {
                return new Settle(properties);
            };

            /**
             * Encodes the specified Settle message. Does not implicitly {@link konsul.federation.Settle.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Settle
             * @static
             * @param {konsul.federation.Settle.$Properties} message Settle message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Settle.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 1, wireType 0 =*/8).uint64(message.revision);
                if (message.keys != null && message.keys.length)
                    for (let i = 0; i < message.keys.length; ++i)
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.keys[i]);
                if (message.isLast != null && $Object.hasOwnProperty.call(message, "isLast") && message.isLast !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.isLast);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Settle message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Settle
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Settle & konsul.federation.Settle.$Shape} Settle
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Settle.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Settle();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.keys && message.keys.length))
                                message.keys = [];
                            message.keys.push(reader.stringVerify());
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isLast = value;
                            else
                                delete message.isLast;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Settle;
        })();

        federation.RoleState = (function() {

            /**
             * Properties of a RoleState.
             * @typedef {Object} konsul.federation.RoleState.$Properties
             * @property {konsul.federation.FederationRecord.$Properties|null} [record] RoleState record
             * @property {Array.<konsul.federation.Run.$Properties>|null} [line] RoleState line
             * @property {konsul.federation.CatchUp.$Properties|null} [catchUp] RoleState catchUp
             * @property {konsul.federation.Version.$Properties|null} [horizon] RoleState horizon
             * @property {konsul.federation.Freeze.$Properties|null} [freeze] RoleState freeze
             * @property {konsul.federation.Closed.$Properties|null} [closed] RoleState closed
             * @property {number|null} [revision] RoleState revision
             * @property {konsul.federation.Version.$Properties|null} [origin] RoleState origin
             * @property {konsul.federation.Removal.$Properties|null} [removal] RoleState removal
             * @property {konsul.federation.VoterState.$Properties|null} [voter] RoleState voter
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a RoleState.
             * @memberof konsul.federation
             * @interface IRoleState
             * @augments konsul.federation.RoleState.$Properties
             * @deprecated Use konsul.federation.RoleState.$Properties instead.
             */

            /**
             * Shape of a RoleState.
             * @typedef {konsul.federation.RoleState.$Properties} konsul.federation.RoleState.$Shape
             */

            /**
             * Constructs a new RoleState.
             * @memberof konsul.federation
             * @classdesc Represents a RoleState.
             * @constructor
             * @param {konsul.federation.RoleState.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const RoleState = function (properties) {
                this.line = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * RoleState record.
             * @member {konsul.federation.FederationRecord.$Properties|null|undefined} record
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.record = null;

            /**
             * RoleState line.
             * @member {Array.<konsul.federation.Run.$Properties>} line
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.line = $util.emptyArray;

            /**
             * RoleState catchUp.
             * @member {konsul.federation.CatchUp.$Properties|null|undefined} catchUp
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.catchUp = null;

            /**
             * RoleState horizon.
             * @member {konsul.federation.Version.$Properties|null|undefined} horizon
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.horizon = null;

            /**
             * RoleState freeze.
             * @member {konsul.federation.Freeze.$Properties|null|undefined} freeze
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.freeze = null;

            /**
             * RoleState closed.
             * @member {konsul.federation.Closed.$Properties|null|undefined} closed
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.closed = null;

            /**
             * RoleState revision.
             * @member {number} revision
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.revision = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

            /**
             * RoleState origin.
             * @member {konsul.federation.Version.$Properties|null|undefined} origin
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.origin = null;

            /**
             * RoleState removal.
             * @member {konsul.federation.Removal.$Properties|null|undefined} removal
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.removal = null;

            /**
             * RoleState voter.
             * @member {konsul.federation.VoterState.$Properties|null|undefined} voter
             * @memberof konsul.federation.RoleState
             * @instance
             */
            RoleState.prototype.voter = null;

            /**
             * Creates a new RoleState instance using the specified properties.
             * @function create
             * @memberof konsul.federation.RoleState
             * @static
             * @param {konsul.federation.RoleState.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.RoleState} RoleState instance
             * @type {{
             *   (properties: konsul.federation.RoleState.$Shape): konsul.federation.RoleState & konsul.federation.RoleState.$Shape;
             *   (properties?: konsul.federation.RoleState.$Properties): konsul.federation.RoleState;
             * }}
             */
            RoleState.create = function(properties) {
                return new RoleState(properties);
            };

            /**
             * Encodes the specified RoleState message. Does not implicitly {@link konsul.federation.RoleState.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.RoleState
             * @static
             * @param {konsul.federation.RoleState.$Properties} message RoleState message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            RoleState.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.record != null && $Object.hasOwnProperty.call(message, "record"))
                    $root.konsul.federation.FederationRecord.encode(message.record, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                if (message.line != null && message.line.length)
                    for (let i = 0; i < message.line.length; ++i)
                        $root.konsul.federation.Run.encode(message.line[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.catchUp != null && $Object.hasOwnProperty.call(message, "catchUp"))
                    $root.konsul.federation.CatchUp.encode(message.catchUp, writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.horizon != null && $Object.hasOwnProperty.call(message, "horizon"))
                    $root.konsul.federation.Version.encode(message.horizon, writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.freeze != null && $Object.hasOwnProperty.call(message, "freeze"))
                    $root.konsul.federation.Freeze.encode(message.freeze, writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                if (message.closed != null && $Object.hasOwnProperty.call(message, "closed"))
                    $root.konsul.federation.Closed.encode(message.closed, writer.uint32(/* id 6, wireType 2 =*/50).fork(), _depth + 1).ldelim();
                if (message.revision != null && $Object.hasOwnProperty.call(message, "revision") && (typeof message.revision === "object" ? message.revision.low || message.revision.high : message.revision !== 0))
                    writer.uint32(/* id 7, wireType 0 =*/56).uint64(message.revision);
                if (message.origin != null && $Object.hasOwnProperty.call(message, "origin"))
                    $root.konsul.federation.Version.encode(message.origin, writer.uint32(/* id 8, wireType 2 =*/66).fork(), _depth + 1).ldelim();
                if (message.removal != null && $Object.hasOwnProperty.call(message, "removal"))
                    $root.konsul.federation.Removal.encode(message.removal, writer.uint32(/* id 9, wireType 2 =*/74).fork(), _depth + 1).ldelim();
                if (message.voter != null && $Object.hasOwnProperty.call(message, "voter"))
                    $root.konsul.federation.VoterState.encode(message.voter, writer.uint32(/* id 10, wireType 2 =*/82).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a RoleState message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.RoleState
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.RoleState & konsul.federation.RoleState.$Shape} RoleState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            RoleState.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.RoleState();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            message.record = $root.konsul.federation.FederationRecord.decode(reader, reader.size(), $undefined, _depth + 1, message.record);
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.line && message.line.length))
                                message.line = [];
                            message.line.push($root.konsul.federation.Run.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            message.catchUp = $root.konsul.federation.CatchUp.decode(reader, reader.size(), $undefined, _depth + 1, message.catchUp);
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            message.horizon = $root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1, message.horizon);
                            continue;
                        }
                    case 5: {
                            if (wireType !== 2)
                                break;
                            message.freeze = $root.konsul.federation.Freeze.decode(reader, reader.size(), $undefined, _depth + 1, message.freeze);
                            continue;
                        }
                    case 6: {
                            if (wireType !== 2)
                                break;
                            message.closed = $root.konsul.federation.Closed.decode(reader, reader.size(), $undefined, _depth + 1, message.closed);
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                                message.revision = value;
                            else
                                delete message.revision;
                            continue;
                        }
                    case 8: {
                            if (wireType !== 2)
                                break;
                            message.origin = $root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1, message.origin);
                            continue;
                        }
                    case 9: {
                            if (wireType !== 2)
                                break;
                            message.removal = $root.konsul.federation.Removal.decode(reader, reader.size(), $undefined, _depth + 1, message.removal);
                            continue;
                        }
                    case 10: {
                            if (wireType !== 2)
                                break;
                            message.voter = $root.konsul.federation.VoterState.decode(reader, reader.size(), $undefined, _depth + 1, message.voter);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return RoleState;
        })();

        federation.Removal = (function() {

            /**
             * Properties of a Removal.
             * @typedef {Object} konsul.federation.Removal.$Properties
             * @property {string|null} [federation] Removal federation
             * @property {konsul.federation.Claim.$Properties|null} [claim] Removal claim
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Removal.
             * @memberof konsul.federation
             * @interface IRemoval
             * @augments konsul.federation.Removal.$Properties
             * @deprecated Use konsul.federation.Removal.$Properties instead.
             */

            /**
             * Shape of a Removal.
             * @typedef {konsul.federation.Removal.$Properties} konsul.federation.Removal.$Shape
             */

            /**
             * Constructs a new Removal.
             * @memberof konsul.federation
             * @classdesc Represents a Removal.
             * @constructor
             * @param {konsul.federation.Removal.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Removal = function (properties) {
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Removal federation.
             * @member {string} federation
             * @memberof konsul.federation.Removal
             * @instance
             */
            Removal.prototype.federation = "";

            /**
             * Removal claim.
             * @member {konsul.federation.Claim.$Properties|null|undefined} claim
             * @memberof konsul.federation.Removal
             * @instance
             */
            Removal.prototype.claim = null;

            /**
             * Creates a new Removal instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Removal
             * @static
             * @param {konsul.federation.Removal.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Removal} Removal instance
             * @type {{
             *   (properties: konsul.federation.Removal.$Shape): konsul.federation.Removal & konsul.federation.Removal.$Shape;
             *   (properties?: konsul.federation.Removal.$Properties): konsul.federation.Removal;
             * }}
             */
            Removal.create = function(properties) {
                return new Removal(properties);
            };

            /**
             * Encodes the specified Removal message. Does not implicitly {@link konsul.federation.Removal.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Removal
             * @static
             * @param {konsul.federation.Removal.$Properties} message Removal message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Removal.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.federation != null && $Object.hasOwnProperty.call(message, "federation") && message.federation !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.federation);
                if (message.claim != null && $Object.hasOwnProperty.call(message, "claim"))
                    $root.konsul.federation.Claim.encode(message.claim, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Removal message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Removal
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Removal & konsul.federation.Removal.$Shape} Removal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Removal.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Removal();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.federation = value;
                            else
                                delete message.federation;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            message.claim = $root.konsul.federation.Claim.decode(reader, reader.size(), $undefined, _depth + 1, message.claim);
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Removal;
        })();

        federation.Closed = (function() {

            /**
             * Properties of a Closed.
             * @typedef {Object} konsul.federation.Closed.$Properties
             * @property {string|null} [question] Closed question
             * @property {konsul.federation.Closed.Reason|null} [reason] Closed reason
             * @property {Array.<konsul.federation.Run.$Properties>|null} [line] Closed line
             * @property {Array.<konsul.federation.Heard.$Properties>|null} [heard] Closed heard
             * @property {konsul.federation.Patience|null} [without] Closed without
             * @property {boolean|null} [hasMerged] Closed hasMerged
             * @property {boolean|null} [isSettled] Closed isSettled
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Closed.
             * @memberof konsul.federation
             * @interface IClosed
             * @augments konsul.federation.Closed.$Properties
             * @deprecated Use konsul.federation.Closed.$Properties instead.
             */

            /**
             * Shape of a Closed.
             * @typedef {konsul.federation.Closed.$Properties} konsul.federation.Closed.$Shape
             */

            /**
             * Constructs a new Closed.
             * @memberof konsul.federation
             * @classdesc Represents a Closed.
             * @constructor
             * @param {konsul.federation.Closed.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Closed = function (properties) {
                this.line = [];
                this.heard = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Closed question.
             * @member {string} question
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.question = "";

            /**
             * Closed reason.
             * @member {konsul.federation.Closed.Reason} reason
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.reason = 0;

            /**
             * Closed line.
             * @member {Array.<konsul.federation.Run.$Properties>} line
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.line = $util.emptyArray;

            /**
             * Closed heard.
             * @member {Array.<konsul.federation.Heard.$Properties>} heard
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.heard = $util.emptyArray;

            /**
             * Closed without.
             * @member {konsul.federation.Patience} without
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.without = 0;

            /**
             * Closed hasMerged.
             * @member {boolean} hasMerged
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.hasMerged = false;

            /**
             * Closed isSettled.
             * @member {boolean} isSettled
             * @memberof konsul.federation.Closed
             * @instance
             */
            Closed.prototype.isSettled = false;

            /**
             * Creates a new Closed instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Closed
             * @static
             * @param {konsul.federation.Closed.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Closed} Closed instance
             * @type {{
             *   (properties: konsul.federation.Closed.$Shape): konsul.federation.Closed & konsul.federation.Closed.$Shape;
             *   (properties?: konsul.federation.Closed.$Properties): konsul.federation.Closed;
             * }}
             */
            Closed.create = function(properties) {
                return new Closed(properties);
            };

            /**
             * Encodes the specified Closed message. Does not implicitly {@link konsul.federation.Closed.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Closed
             * @static
             * @param {konsul.federation.Closed.$Properties} message Closed message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Closed.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.question != null && $Object.hasOwnProperty.call(message, "question") && message.question !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.question);
                if (message.reason != null && $Object.hasOwnProperty.call(message, "reason") && message.reason !== 0)
                    writer.uint32(/* id 2, wireType 0 =*/16).int32(message.reason);
                if (message.line != null && message.line.length)
                    for (let i = 0; i < message.line.length; ++i)
                        $root.konsul.federation.Run.encode(message.line[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                if (message.heard != null && message.heard.length)
                    for (let i = 0; i < message.heard.length; ++i)
                        $root.konsul.federation.Heard.encode(message.heard[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                if (message.without != null && $Object.hasOwnProperty.call(message, "without") && message.without !== 0)
                    writer.uint32(/* id 5, wireType 0 =*/40).int32(message.without);
                if (message.hasMerged != null && $Object.hasOwnProperty.call(message, "hasMerged") && message.hasMerged !== false)
                    writer.uint32(/* id 6, wireType 0 =*/48).bool(message.hasMerged);
                if (message.isSettled != null && $Object.hasOwnProperty.call(message, "isSettled") && message.isSettled !== false)
                    writer.uint32(/* id 7, wireType 0 =*/56).bool(message.isSettled);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Closed message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Closed
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Closed & konsul.federation.Closed.$Shape} Closed
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Closed.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Closed();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.question = value;
                            else
                                delete message.question;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.reason = value;
                            else
                                delete message.reason;
                            continue;
                        }
                    case 3: {
                            if (wireType !== 2)
                                break;
                            if (!(message.line && message.line.length))
                                message.line = [];
                            message.line.push($root.konsul.federation.Run.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 4: {
                            if (wireType !== 2)
                                break;
                            if (!(message.heard && message.heard.length))
                                message.heard = [];
                            message.heard.push($root.konsul.federation.Heard.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 5: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.int32())
                                message.without = value;
                            else
                                delete message.without;
                            continue;
                        }
                    case 6: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.hasMerged = value;
                            else
                                delete message.hasMerged;
                            continue;
                        }
                    case 7: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isSettled = value;
                            else
                                delete message.isSettled;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            /**
             * Reason enum.
             * @name konsul.federation.Closed.Reason
             * @enum {number}
             * @property {number} EMPTIED=0 EMPTIED value
             * @property {number} RESTORED=1 RESTORED value
             * @property {number} BEHIND=2 BEHIND value
             * @property {number} PROMOTION=3 PROMOTION value
             * @property {number} ELECTION=4 ELECTION value
             */
            Closed.Reason = (function() {
                const valuesById = $Object.create(null), values = $Object.create(valuesById);
                values[valuesById[0] = "EMPTIED"] = 0;
                values[valuesById[1] = "RESTORED"] = 1;
                values[valuesById[2] = "BEHIND"] = 2;
                values[valuesById[3] = "PROMOTION"] = 3;
                values[valuesById[4] = "ELECTION"] = 4;
                return values;
            })();

            return Closed;
        })();

        federation.Heard = (function() {

            /**
             * Properties of a Heard.
             * @typedef {Object} konsul.federation.Heard.$Properties
             * @property {string|null} [datacenter] Heard datacenter
             * @property {Array.<konsul.federation.Version.$Properties>|null} [seen] Heard seen
             * @property {boolean|null} [isMerged] Heard isMerged
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */

            /**
             * Properties of a Heard.
             * @memberof konsul.federation
             * @interface IHeard
             * @augments konsul.federation.Heard.$Properties
             * @deprecated Use konsul.federation.Heard.$Properties instead.
             */

            /**
             * Shape of a Heard.
             * @typedef {konsul.federation.Heard.$Properties} konsul.federation.Heard.$Shape
             */

            /**
             * Constructs a new Heard.
             * @memberof konsul.federation
             * @classdesc Represents a Heard.
             * @constructor
             * @param {konsul.federation.Heard.$Properties=} [properties] Properties to set
             * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
             */
            const Heard = function (properties) {
                this.seen = [];
                if (properties)
                    for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                        if (properties[keys[i]] != null && keys[i] !== "__proto__")
                            this[keys[i]] = properties[keys[i]];
            };

            /**
             * Heard datacenter.
             * @member {string} datacenter
             * @memberof konsul.federation.Heard
             * @instance
             */
            Heard.prototype.datacenter = "";

            /**
             * Heard seen.
             * @member {Array.<konsul.federation.Version.$Properties>} seen
             * @memberof konsul.federation.Heard
             * @instance
             */
            Heard.prototype.seen = $util.emptyArray;

            /**
             * Heard isMerged.
             * @member {boolean} isMerged
             * @memberof konsul.federation.Heard
             * @instance
             */
            Heard.prototype.isMerged = false;

            /**
             * Creates a new Heard instance using the specified properties.
             * @function create
             * @memberof konsul.federation.Heard
             * @static
             * @param {konsul.federation.Heard.$Properties=} [properties] Properties to set
             * @returns {konsul.federation.Heard} Heard instance
             * @type {{
             *   (properties: konsul.federation.Heard.$Shape): konsul.federation.Heard & konsul.federation.Heard.$Shape;
             *   (properties?: konsul.federation.Heard.$Properties): konsul.federation.Heard;
             * }}
             */
            Heard.create = function(properties) {
                return new Heard(properties);
            };

            /**
             * Encodes the specified Heard message. Does not implicitly {@link konsul.federation.Heard.verify|verify} messages.
             * @function encode
             * @memberof konsul.federation.Heard
             * @static
             * @param {konsul.federation.Heard.$Properties} message Heard message or plain object to encode
             * @param {$protobuf.Writer} [writer] Writer to encode to
             * @returns {$protobuf.Writer} Writer
             */
            Heard.encode = function (message, writer, _depth) {
                if (!writer)
                    writer = $Writer.create();
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $util.recursionLimit)
                    throw $Error("max depth exceeded");
                if (message.datacenter != null && $Object.hasOwnProperty.call(message, "datacenter") && message.datacenter !== "")
                    writer.uint32(/* id 1, wireType 2 =*/10).string(message.datacenter);
                if (message.seen != null && message.seen.length)
                    for (let i = 0; i < message.seen.length; ++i)
                        $root.konsul.federation.Version.encode(message.seen[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                if (message.isMerged != null && $Object.hasOwnProperty.call(message, "isMerged") && message.isMerged !== false)
                    writer.uint32(/* id 3, wireType 0 =*/24).bool(message.isMerged);
                if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                    for (let i = 0; i < message.$unknowns.length; ++i)
                        writer.raw(message.$unknowns[i]);
                return writer;
            };

            /**
             * Decodes a Heard message from the specified reader or buffer.
             * @function decode
             * @memberof konsul.federation.Heard
             * @static
             * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
             * @param {number} [length] Message length if known beforehand
             * @returns {konsul.federation.Heard & konsul.federation.Heard.$Shape} Heard
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            Heard.decode = function (reader, length, _end, _depth, _target) {
                if (!(reader instanceof $Reader))
                    reader = $Reader.create(reader);
                if (_depth === $undefined)
                    _depth = 0;
                if (_depth > $Reader.recursionLimit)
                    throw $Error("max depth exceeded");
                let end, message, value;
                if (length === $undefined)
                    end = reader.len;
                else {
                    end = reader.pos + length;
                    if (end > reader.len)
                        throw $RangeError("index out of range");
                    length = reader.len;
                    reader.len = end;
                }
                message = _target || new $root.konsul.federation.Heard();
                while (reader.pos < end) {
                    let start = reader.pos;
                    let tag = reader.tag();
                    if (tag === _end) {
                        _end = $undefined;
                        break;
                    }
                    let wireType = tag & 7;
                    switch (tag >>>= 3) {
                    case 1: {
                            if (wireType !== 2)
                                break;
                            if ((value = reader.stringVerify()).length)
                                message.datacenter = value;
                            else
                                delete message.datacenter;
                            continue;
                        }
                    case 2: {
                            if (wireType !== 2)
                                break;
                            if (!(message.seen && message.seen.length))
                                message.seen = [];
                            message.seen.push($root.konsul.federation.Version.decode(reader, reader.size(), $undefined, _depth + 1));
                            continue;
                        }
                    case 3: {
                            if (wireType !== 0)
                                break;
                            if (value = reader.bool())
                                message.isMerged = value;
                            else
                                delete message.isMerged;
                            continue;
                        }
                    }
                    reader.skipType(wireType, _depth, tag);
                    if (!reader.discardUnknown) {
                        $util.makeProp(message, "$unknowns", false);
                        (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                    }
                }
                if (length !== $undefined) {
                    if (reader.pos !== end)
                        throw $RangeError("index out of range");
                    reader.len = length;
                }
                if (_end !== $undefined)
                    throw $Error("missing end group");
                return message;
            };

            return Heard;
        })();

        return federation;
    })();

    return konsul;
})();

export {
  $root as default
};
