import * as $protobuf from "@konsul/rpc/protobuf";

/** Namespace konsul. */
export namespace konsul {

    /** Namespace federation. */
    namespace federation {

        /**
         * Properties of a Message.
         * @deprecated Use konsul.federation.Message.$Properties instead.
         */
        interface IMessage extends konsul.federation.Message.$Properties {
        }

        /** Represents a Message. */
        class Message {

            /**
             * Constructs a new Message.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Message.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Message beat. */
            beat?: (konsul.federation.Beat.$Properties|null);

            /** Message ask. */
            ask?: (konsul.federation.Ask.$Properties|null);

            /** Message stranger. */
            stranger?: (konsul.federation.Stranger.$Properties|null);

            /** Message join. */
            join?: (konsul.federation.Join.$Properties|null);

            /** Message joined. */
            joined?: (konsul.federation.Joined.$Properties|null);

            /** Message pull. */
            pull?: (konsul.federation.ReplicationRequest.$Properties|null);

            /** Message answer. */
            answer?: (konsul.federation.ReplicationResponse.$Properties|null);

            /** Message prove. */
            prove?: (konsul.federation.Prove.$Properties|null);

            /** Message proof. */
            proof?: (konsul.federation.Proof.$Properties|null);

            /** Message group. */
            group?: (konsul.federation.GroupMessages.$Properties|null);

            /** Message body. */
            body?: ("beat"|"ask"|"stranger"|"join"|"joined"|"pull"|"answer"|"prove"|"proof"|"group");

            /**
             * Creates a new Message instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Message instance
             */
            static create(properties: konsul.federation.Message.$Shape): konsul.federation.Message & konsul.federation.Message.$Shape;
            static create(properties?: konsul.federation.Message.$Properties): konsul.federation.Message;

            /**
             * Encodes the specified Message message. Does not implicitly {@link konsul.federation.Message.verify|verify} messages.
             * @param message Message message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Message.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Message message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Message & konsul.federation.Message.$Shape} Message
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Message & konsul.federation.Message.$Shape;
        }

        namespace Message {

            /** Properties of a Message. */
            interface $Properties {

                /** Message beat */
                beat?: (konsul.federation.Beat.$Properties|null);

                /** Message ask */
                ask?: (konsul.federation.Ask.$Properties|null);

                /** Message stranger */
                stranger?: (konsul.federation.Stranger.$Properties|null);

                /** Message join */
                join?: (konsul.federation.Join.$Properties|null);

                /** Message joined */
                joined?: (konsul.federation.Joined.$Properties|null);

                /** Message pull */
                pull?: (konsul.federation.ReplicationRequest.$Properties|null);

                /** Message answer */
                answer?: (konsul.federation.ReplicationResponse.$Properties|null);

                /** Message prove */
                prove?: (konsul.federation.Prove.$Properties|null);

                /** Message proof */
                proof?: (konsul.federation.Proof.$Properties|null);

                /** Message group */
                group?: (konsul.federation.GroupMessages.$Properties|null);

                /** Message body */
                body?: ("beat"|"ask"|"stranger"|"join"|"joined"|"pull"|"answer"|"prove"|"proof"|"group");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a Message. */
            type $Shape = {
              beat?: konsul.federation.Beat.$Shape|null;
              ask?: konsul.federation.Ask.$Shape|null;
              stranger?: konsul.federation.Stranger.$Shape|null;
              join?: konsul.federation.Join.$Shape|null;
              joined?: konsul.federation.Joined.$Shape|null;
              pull?: konsul.federation.ReplicationRequest.$Shape|null;
              answer?: konsul.federation.ReplicationResponse.$Shape|null;
              prove?: konsul.federation.Prove.$Shape|null;
              proof?: konsul.federation.Proof.$Shape|null;
              group?: konsul.federation.GroupMessages.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ body?: undefined; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "beat"; beat: konsul.federation.Beat.$Shape; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "ask"; beat?: null; ask: konsul.federation.Ask.$Shape; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "stranger"; beat?: null; ask?: null; stranger: konsul.federation.Stranger.$Shape; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "join"; beat?: null; ask?: null; stranger?: null; join: konsul.federation.Join.$Shape; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "joined"; beat?: null; ask?: null; stranger?: null; join?: null; joined: konsul.federation.Joined.$Shape; pull?: null; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "pull"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull: konsul.federation.ReplicationRequest.$Shape; answer?: null; prove?: null; proof?: null; group?: null }|{ body?: "answer"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer: konsul.federation.ReplicationResponse.$Shape; prove?: null; proof?: null; group?: null }|{ body?: "prove"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove: konsul.federation.Prove.$Shape; proof?: null; group?: null }|{ body?: "proof"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof: konsul.federation.Proof.$Shape; group?: null }|{ body?: "group"; beat?: null; ask?: null; stranger?: null; join?: null; joined?: null; pull?: null; answer?: null; prove?: null; proof?: null; group: konsul.federation.GroupMessages.$Shape })
            );
        }

        /**
         * Properties of a Version.
         * @deprecated Use konsul.federation.Version.$Properties instead.
         */
        interface IVersion extends konsul.federation.Version.$Properties {
        }

        /** Represents a Version. */
        class Version {

            /**
             * Constructs a new Version.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Version.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Version run. */
            run: Uint8Array;

            /** Version index. */
            index: number;

            /**
             * Creates a new Version instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Version instance
             */
            static create(properties: konsul.federation.Version.$Shape): konsul.federation.Version & konsul.federation.Version.$Shape;
            static create(properties?: konsul.federation.Version.$Properties): konsul.federation.Version;

            /**
             * Encodes the specified Version message. Does not implicitly {@link konsul.federation.Version.verify|verify} messages.
             * @param message Version message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Version.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Version message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Version & konsul.federation.Version.$Shape} Version
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Version & konsul.federation.Version.$Shape;
        }

        namespace Version {

            /** Properties of a Version. */
            interface $Properties {

                /** Version run */
                run?: (Uint8Array|null);

                /** Version index */
                index?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Version. */
            type $Shape = konsul.federation.Version.$Properties;
        }

        /**
         * Properties of a Position.
         * @deprecated Use konsul.federation.Position.$Properties instead.
         */
        interface IPosition extends konsul.federation.Position.$Properties {
        }

        /** Represents a Position. */
        class Position {

            /**
             * Constructs a new Position.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Position.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Position run. */
            run: Uint8Array;

            /** Position index. */
            index: number;

            /** Position key. */
            key?: (string|null);

            /**
             * Creates a new Position instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Position instance
             */
            static create(properties: konsul.federation.Position.$Shape): konsul.federation.Position & konsul.federation.Position.$Shape;
            static create(properties?: konsul.federation.Position.$Properties): konsul.federation.Position;

            /**
             * Encodes the specified Position message. Does not implicitly {@link konsul.federation.Position.verify|verify} messages.
             * @param message Position message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Position.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Position message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Position & konsul.federation.Position.$Shape} Position
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Position & konsul.federation.Position.$Shape;
        }

        namespace Position {

            /** Properties of a Position. */
            interface $Properties {

                /** Position run */
                run?: (Uint8Array|null);

                /** Position index */
                index?: (number|null);

                /** Position key */
                key?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Position. */
            type $Shape = konsul.federation.Position.$Properties;
        }

        /**
         * Properties of a Claim.
         * @deprecated Use konsul.federation.Claim.$Properties instead.
         */
        interface IClaim extends konsul.federation.Claim.$Properties {
        }

        /** Represents a Claim. */
        class Claim {

            /**
             * Constructs a new Claim.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Claim.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Claim cuts. */
            cuts: number;

            /** Claim epoch. */
            epoch: number;

            /** Claim primary. */
            primary: string;

            /**
             * Creates a new Claim instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Claim instance
             */
            static create(properties: konsul.federation.Claim.$Shape): konsul.federation.Claim & konsul.federation.Claim.$Shape;
            static create(properties?: konsul.federation.Claim.$Properties): konsul.federation.Claim;

            /**
             * Encodes the specified Claim message. Does not implicitly {@link konsul.federation.Claim.verify|verify} messages.
             * @param message Claim message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Claim.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Claim message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Claim & konsul.federation.Claim.$Shape} Claim
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Claim & konsul.federation.Claim.$Shape;
        }

        namespace Claim {

            /** Properties of a Claim. */
            interface $Properties {

                /** Claim cuts */
                cuts?: (number|null);

                /** Claim epoch */
                epoch?: (number|null);

                /** Claim primary */
                primary?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Claim. */
            type $Shape = konsul.federation.Claim.$Properties;
        }

        /**
         * Properties of a Run.
         * @deprecated Use konsul.federation.Run.$Properties instead.
         */
        interface IRun extends konsul.federation.Run.$Properties {
        }

        /** Represents a Run. */
        class Run {

            /**
             * Constructs a new Run.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Run.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Run run. */
            run: Uint8Array;

            /** Run claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** Run start. */
            start: number;

            /** Run end. */
            end: number;

            /**
             * Creates a new Run instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Run instance
             */
            static create(properties: konsul.federation.Run.$Shape): konsul.federation.Run & konsul.federation.Run.$Shape;
            static create(properties?: konsul.federation.Run.$Properties): konsul.federation.Run;

            /**
             * Encodes the specified Run message. Does not implicitly {@link konsul.federation.Run.verify|verify} messages.
             * @param message Run message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Run.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Run message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Run & konsul.federation.Run.$Shape} Run
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Run & konsul.federation.Run.$Shape;
        }

        namespace Run {

            /** Properties of a Run. */
            interface $Properties {

                /** Run run */
                run?: (Uint8Array|null);

                /** Run claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** Run start */
                start?: (number|null);

                /** Run end */
                end?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Run. */
            type $Shape = konsul.federation.Run.$Properties;
        }

        /**
         * Properties of a FederationRecord.
         * @deprecated Use konsul.federation.FederationRecord.$Properties instead.
         */
        interface IFederationRecord extends konsul.federation.FederationRecord.$Properties {
        }

        /** Represents a FederationRecord. */
        class FederationRecord {

            /**
             * Constructs a new FederationRecord.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.FederationRecord.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FederationRecord id. */
            id: string;

            /** FederationRecord claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** FederationRecord members. */
            members: string[];

            /** FederationRecord gone. */
            gone: string[];

            /** FederationRecord secrets. */
            secrets: string[];

            /** FederationRecord groupGeneration. */
            groupGeneration: number;

            /** FederationRecord groupId. */
            groupId: string;

            /** FederationRecord home. */
            home?: (konsul.federation.Home.$Properties|null);

            /**
             * Creates a new FederationRecord instance using the specified properties.
             * @param [properties] Properties to set
             * @returns FederationRecord instance
             */
            static create(properties: konsul.federation.FederationRecord.$Shape): konsul.federation.FederationRecord & konsul.federation.FederationRecord.$Shape;
            static create(properties?: konsul.federation.FederationRecord.$Properties): konsul.federation.FederationRecord;

            /**
             * Encodes the specified FederationRecord message. Does not implicitly {@link konsul.federation.FederationRecord.verify|verify} messages.
             * @param message FederationRecord message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.FederationRecord.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FederationRecord message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.FederationRecord & konsul.federation.FederationRecord.$Shape} FederationRecord
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.FederationRecord & konsul.federation.FederationRecord.$Shape;
        }

        namespace FederationRecord {

            /** Properties of a FederationRecord. */
            interface $Properties {

                /** FederationRecord id */
                id?: (string|null);

                /** FederationRecord claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** FederationRecord members */
                members?: (string[]|null);

                /** FederationRecord gone */
                gone?: (string[]|null);

                /** FederationRecord secrets */
                secrets?: (string[]|null);

                /** FederationRecord groupGeneration */
                groupGeneration?: (number|null);

                /** FederationRecord groupId */
                groupId?: (string|null);

                /** FederationRecord home */
                home?: (konsul.federation.Home.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FederationRecord. */
            type $Shape = konsul.federation.FederationRecord.$Properties;
        }

        /**
         * Properties of a Home.
         * @deprecated Use konsul.federation.Home.$Properties instead.
         */
        interface IHome extends konsul.federation.Home.$Properties {
        }

        /** Represents a Home. */
        class Home {

            /**
             * Constructs a new Home.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Home.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Home datacenter. */
            datacenter: string;

            /** Home source. */
            source: number;

            /** Home cuts. */
            cuts: number;

            /** Home epoch. */
            epoch: number;

            /** Home defaultPolicy. */
            defaultPolicy: string;

            /** Home revision. */
            revision: number;

            /**
             * Creates a new Home instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Home instance
             */
            static create(properties: konsul.federation.Home.$Shape): konsul.federation.Home & konsul.federation.Home.$Shape;
            static create(properties?: konsul.federation.Home.$Properties): konsul.federation.Home;

            /**
             * Encodes the specified Home message. Does not implicitly {@link konsul.federation.Home.verify|verify} messages.
             * @param message Home message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Home.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Home message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Home & konsul.federation.Home.$Shape} Home
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Home & konsul.federation.Home.$Shape;
        }

        namespace Home {

            /** Properties of a Home. */
            interface $Properties {

                /** Home datacenter */
                datacenter?: (string|null);

                /** Home source */
                source?: (number|null);

                /** Home cuts */
                cuts?: (number|null);

                /** Home epoch */
                epoch?: (number|null);

                /** Home defaultPolicy */
                defaultPolicy?: (string|null);

                /** Home revision */
                revision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Home. */
            type $Shape = konsul.federation.Home.$Properties;
        }

        /**
         * Properties of a Sealed.
         * @deprecated Use konsul.federation.Sealed.$Properties instead.
         */
        interface ISealed extends konsul.federation.Sealed.$Properties {
        }

        /** Represents a Sealed. */
        class Sealed {

            /**
             * Constructs a new Sealed.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Sealed.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Sealed content. */
            content: Uint8Array;

            /** Sealed seals. */
            seals: Uint8Array[];

            /**
             * Creates a new Sealed instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Sealed instance
             */
            static create(properties: konsul.federation.Sealed.$Shape): konsul.federation.Sealed & konsul.federation.Sealed.$Shape;
            static create(properties?: konsul.federation.Sealed.$Properties): konsul.federation.Sealed;

            /**
             * Encodes the specified Sealed message. Does not implicitly {@link konsul.federation.Sealed.verify|verify} messages.
             * @param message Sealed message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Sealed.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Sealed message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Sealed & konsul.federation.Sealed.$Shape} Sealed
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Sealed & konsul.federation.Sealed.$Shape;
        }

        namespace Sealed {

            /** Properties of a Sealed. */
            interface $Properties {

                /** Sealed content */
                content?: (Uint8Array|null);

                /** Sealed seals */
                seals?: (Uint8Array[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Sealed. */
            type $Shape = konsul.federation.Sealed.$Properties;
        }

        /**
         * Properties of a Beat.
         * @deprecated Use konsul.federation.Beat.$Properties instead.
         */
        interface IBeat extends konsul.federation.Beat.$Properties {
        }

        /** Represents a Beat. */
        class Beat {

            /**
             * Constructs a new Beat.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Beat.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Beat record. */
            record?: (konsul.federation.FederationRecord.$Properties|null);

            /** Beat last. */
            last?: (konsul.federation.Run.$Properties|null);

            /** Beat seen. */
            seen: konsul.federation.Version.$Properties[];

            /** Beat question. */
            question: string;

            /** Beat voterId. */
            voterId: string;

            /** Beat voterTerm. */
            voterTerm: number;

            /** Beat offer. */
            offer: konsul.federation.Offer;

            /** Beat groupMembers. */
            groupMembers: string[];

            /** Beat progress. */
            progress: konsul.federation.VoterProgress.$Properties[];

            /** Beat relayed. */
            relayed: konsul.federation.RelayedRoute.$Properties[];

            /**
             * Creates a new Beat instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Beat instance
             */
            static create(properties: konsul.federation.Beat.$Shape): konsul.federation.Beat & konsul.federation.Beat.$Shape;
            static create(properties?: konsul.federation.Beat.$Properties): konsul.federation.Beat;

            /**
             * Encodes the specified Beat message. Does not implicitly {@link konsul.federation.Beat.verify|verify} messages.
             * @param message Beat message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Beat.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Beat message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Beat & konsul.federation.Beat.$Shape} Beat
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Beat & konsul.federation.Beat.$Shape;
        }

        namespace Beat {

            /** Properties of a Beat. */
            interface $Properties {

                /** Beat record */
                record?: (konsul.federation.FederationRecord.$Properties|null);

                /** Beat last */
                last?: (konsul.federation.Run.$Properties|null);

                /** Beat seen */
                seen?: (konsul.federation.Version.$Properties[]|null);

                /** Beat question */
                question?: (string|null);

                /** Beat voterId */
                voterId?: (string|null);

                /** Beat voterTerm */
                voterTerm?: (number|null);

                /** Beat offer */
                offer?: (konsul.federation.Offer|null);

                /** Beat groupMembers */
                groupMembers?: (string[]|null);

                /** Beat progress */
                progress?: (konsul.federation.VoterProgress.$Properties[]|null);

                /** Beat relayed */
                relayed?: (konsul.federation.RelayedRoute.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Beat. */
            type $Shape = konsul.federation.Beat.$Properties;
        }

        /**
         * Properties of a VoterProgress.
         * @deprecated Use konsul.federation.VoterProgress.$Properties instead.
         */
        interface IVoterProgress extends konsul.federation.VoterProgress.$Properties {
        }

        /** Represents a VoterProgress. */
        class VoterProgress {

            /**
             * Constructs a new VoterProgress.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.VoterProgress.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VoterProgress id. */
            id: string;

            /** VoterProgress revision. */
            revision: number;

            /** VoterProgress saveCount. */
            saveCount: number;

            /**
             * Creates a new VoterProgress instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VoterProgress instance
             */
            static create(properties: konsul.federation.VoterProgress.$Shape): konsul.federation.VoterProgress & konsul.federation.VoterProgress.$Shape;
            static create(properties?: konsul.federation.VoterProgress.$Properties): konsul.federation.VoterProgress;

            /**
             * Encodes the specified VoterProgress message. Does not implicitly {@link konsul.federation.VoterProgress.verify|verify} messages.
             * @param message VoterProgress message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.VoterProgress.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VoterProgress message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.VoterProgress & konsul.federation.VoterProgress.$Shape} VoterProgress
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.VoterProgress & konsul.federation.VoterProgress.$Shape;
        }

        namespace VoterProgress {

            /** Properties of a VoterProgress. */
            interface $Properties {

                /** VoterProgress id */
                id?: (string|null);

                /** VoterProgress revision */
                revision?: (number|null);

                /** VoterProgress saveCount */
                saveCount?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a VoterProgress. */
            type $Shape = konsul.federation.VoterProgress.$Properties;
        }

        /**
         * Properties of a RelayedRoute.
         * @deprecated Use konsul.federation.RelayedRoute.$Properties instead.
         */
        interface IRelayedRoute extends konsul.federation.RelayedRoute.$Properties {
        }

        /** Represents a RelayedRoute. */
        class RelayedRoute {

            /**
             * Constructs a new RelayedRoute.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.RelayedRoute.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RelayedRoute datacenters. */
            datacenters: string[];

            /**
             * Creates a new RelayedRoute instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RelayedRoute instance
             */
            static create(properties: konsul.federation.RelayedRoute.$Shape): konsul.federation.RelayedRoute & konsul.federation.RelayedRoute.$Shape;
            static create(properties?: konsul.federation.RelayedRoute.$Properties): konsul.federation.RelayedRoute;

            /**
             * Encodes the specified RelayedRoute message. Does not implicitly {@link konsul.federation.RelayedRoute.verify|verify} messages.
             * @param message RelayedRoute message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.RelayedRoute.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RelayedRoute message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.RelayedRoute & konsul.federation.RelayedRoute.$Shape} RelayedRoute
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.RelayedRoute & konsul.federation.RelayedRoute.$Shape;
        }

        namespace RelayedRoute {

            /** Properties of a RelayedRoute. */
            interface $Properties {

                /** RelayedRoute datacenters */
                datacenters?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RelayedRoute. */
            type $Shape = konsul.federation.RelayedRoute.$Properties;
        }

        /** Offer enum. */
        enum Offer {

            /** NO_VOTE value */
            NO_VOTE = 0,

            /** VOTER value */
            VOTER = 1,

            /** WITNESS value */
            WITNESS = 2
        }

        /**
         * Properties of a GroupMessages.
         * @deprecated Use konsul.federation.GroupMessages.$Properties instead.
         */
        interface IGroupMessages extends konsul.federation.GroupMessages.$Properties {
        }

        /** Represents a GroupMessages. */
        class GroupMessages {

            /**
             * Constructs a new GroupMessages.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.GroupMessages.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GroupMessages group. */
            group: string;

            /** GroupMessages messages. */
            messages: konsul.federation.RaftMessage.$Properties[];

            /**
             * Creates a new GroupMessages instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GroupMessages instance
             */
            static create(properties: konsul.federation.GroupMessages.$Shape): konsul.federation.GroupMessages & konsul.federation.GroupMessages.$Shape;
            static create(properties?: konsul.federation.GroupMessages.$Properties): konsul.federation.GroupMessages;

            /**
             * Encodes the specified GroupMessages message. Does not implicitly {@link konsul.federation.GroupMessages.verify|verify} messages.
             * @param message GroupMessages message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.GroupMessages.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GroupMessages message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.GroupMessages & konsul.federation.GroupMessages.$Shape} GroupMessages
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.GroupMessages & konsul.federation.GroupMessages.$Shape;
        }

        namespace GroupMessages {

            /** Properties of a GroupMessages. */
            interface $Properties {

                /** GroupMessages group */
                group?: (string|null);

                /** GroupMessages messages */
                messages?: (konsul.federation.RaftMessage.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GroupMessages. */
            type $Shape = konsul.federation.GroupMessages.$Properties;
        }

        /**
         * Properties of a RaftMessage.
         * @deprecated Use konsul.federation.RaftMessage.$Properties instead.
         */
        interface IRaftMessage extends konsul.federation.RaftMessage.$Properties {
        }

        /** Represents a RaftMessage. */
        class RaftMessage {

            /**
             * Constructs a new RaftMessage.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.RaftMessage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftMessage type. */
            type: konsul.federation.RaftMessage.Type;

            /** RaftMessage from. */
            from: string;

            /** RaftMessage to. */
            to: string;

            /** RaftMessage term. */
            term: number;

            /** RaftMessage session. */
            session: number;

            /** RaftMessage round. */
            round: number;

            /** RaftMessage isPreVote. */
            isPreVote: boolean;

            /** RaftMessage isTransfer. */
            isTransfer: boolean;

            /** RaftMessage isGranted. */
            isGranted: boolean;

            /** RaftMessage lastIndex. */
            lastIndex: number;

            /** RaftMessage lastTerm. */
            lastTerm: number;

            /** RaftMessage previousIndex. */
            previousIndex: number;

            /** RaftMessage previousTerm. */
            previousTerm: number;

            /** RaftMessage commitIndex. */
            commitIndex: number;

            /** RaftMessage entries. */
            entries: konsul.federation.RaftEntry.$Properties[];

            /** RaftMessage isAccepted. */
            isAccepted: boolean;

            /** RaftMessage index. */
            index: number;

            /** RaftMessage hintIndex. */
            hintIndex: number;

            /** RaftMessage hintTerm. */
            hintTerm: number;

            /** RaftMessage snapshot. */
            snapshot?: (konsul.federation.RaftSnapshot.$Properties|null);

            /** RaftMessage isInstalled. */
            isInstalled: boolean;

            /**
             * Creates a new RaftMessage instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftMessage instance
             */
            static create(properties: konsul.federation.RaftMessage.$Shape): konsul.federation.RaftMessage & konsul.federation.RaftMessage.$Shape;
            static create(properties?: konsul.federation.RaftMessage.$Properties): konsul.federation.RaftMessage;

            /**
             * Encodes the specified RaftMessage message. Does not implicitly {@link konsul.federation.RaftMessage.verify|verify} messages.
             * @param message RaftMessage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.RaftMessage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftMessage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.RaftMessage & konsul.federation.RaftMessage.$Shape} RaftMessage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.RaftMessage & konsul.federation.RaftMessage.$Shape;
        }

        namespace RaftMessage {

            /** Properties of a RaftMessage. */
            interface $Properties {

                /** RaftMessage type */
                type?: (konsul.federation.RaftMessage.Type|null);

                /** RaftMessage from */
                from?: (string|null);

                /** RaftMessage to */
                to?: (string|null);

                /** RaftMessage term */
                term?: (number|null);

                /** RaftMessage session */
                session?: (number|null);

                /** RaftMessage round */
                round?: (number|null);

                /** RaftMessage isPreVote */
                isPreVote?: (boolean|null);

                /** RaftMessage isTransfer */
                isTransfer?: (boolean|null);

                /** RaftMessage isGranted */
                isGranted?: (boolean|null);

                /** RaftMessage lastIndex */
                lastIndex?: (number|null);

                /** RaftMessage lastTerm */
                lastTerm?: (number|null);

                /** RaftMessage previousIndex */
                previousIndex?: (number|null);

                /** RaftMessage previousTerm */
                previousTerm?: (number|null);

                /** RaftMessage commitIndex */
                commitIndex?: (number|null);

                /** RaftMessage entries */
                entries?: (konsul.federation.RaftEntry.$Properties[]|null);

                /** RaftMessage isAccepted */
                isAccepted?: (boolean|null);

                /** RaftMessage index */
                index?: (number|null);

                /** RaftMessage hintIndex */
                hintIndex?: (number|null);

                /** RaftMessage hintTerm */
                hintTerm?: (number|null);

                /** RaftMessage snapshot */
                snapshot?: (konsul.federation.RaftSnapshot.$Properties|null);

                /** RaftMessage isInstalled */
                isInstalled?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftMessage. */
            type $Shape = konsul.federation.RaftMessage.$Properties;

            /** Type enum. */
            enum Type {

                /** VOTE_REQUEST value */
                VOTE_REQUEST = 0,

                /** VOTE_RESPONSE value */
                VOTE_RESPONSE = 1,

                /** APPEND_REQUEST value */
                APPEND_REQUEST = 2,

                /** APPEND_RESPONSE value */
                APPEND_RESPONSE = 3,

                /** HEARTBEAT value */
                HEARTBEAT = 4,

                /** HEARTBEAT_RESPONSE value */
                HEARTBEAT_RESPONSE = 5,

                /** SNAPSHOT_OFFER value */
                SNAPSHOT_OFFER = 6,

                /** SNAPSHOT_RESPONSE value */
                SNAPSHOT_RESPONSE = 7,

                /** TIMEOUT_NOW value */
                TIMEOUT_NOW = 8
            }
        }

        /**
         * Properties of a RaftEntry.
         * @deprecated Use konsul.federation.RaftEntry.$Properties instead.
         */
        interface IRaftEntry extends konsul.federation.RaftEntry.$Properties {
        }

        /** Represents a RaftEntry. */
        class RaftEntry {

            /**
             * Constructs a new RaftEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.RaftEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftEntry term. */
            term: number;

            /** RaftEntry configuration. */
            configuration: Uint8Array;

            /**
             * Creates a new RaftEntry instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftEntry instance
             */
            static create(properties: konsul.federation.RaftEntry.$Shape): konsul.federation.RaftEntry & konsul.federation.RaftEntry.$Shape;
            static create(properties?: konsul.federation.RaftEntry.$Properties): konsul.federation.RaftEntry;

            /**
             * Encodes the specified RaftEntry message. Does not implicitly {@link konsul.federation.RaftEntry.verify|verify} messages.
             * @param message RaftEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.RaftEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.RaftEntry & konsul.federation.RaftEntry.$Shape} RaftEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.RaftEntry & konsul.federation.RaftEntry.$Shape;
        }

        namespace RaftEntry {

            /** Properties of a RaftEntry. */
            interface $Properties {

                /** RaftEntry term */
                term?: (number|null);

                /** RaftEntry configuration */
                configuration?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftEntry. */
            type $Shape = konsul.federation.RaftEntry.$Properties;
        }

        /**
         * Properties of a RaftSnapshot.
         * @deprecated Use konsul.federation.RaftSnapshot.$Properties instead.
         */
        interface IRaftSnapshot extends konsul.federation.RaftSnapshot.$Properties {
        }

        /** Represents a RaftSnapshot. */
        class RaftSnapshot {

            /**
             * Constructs a new RaftSnapshot.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.RaftSnapshot.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RaftSnapshot id. */
            id: string;

            /** RaftSnapshot index. */
            index: number;

            /** RaftSnapshot term. */
            term: number;

            /** RaftSnapshot configuration. */
            configuration: Uint8Array;

            /** RaftSnapshot configurationIndex. */
            configurationIndex: number;

            /**
             * Creates a new RaftSnapshot instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RaftSnapshot instance
             */
            static create(properties: konsul.federation.RaftSnapshot.$Shape): konsul.federation.RaftSnapshot & konsul.federation.RaftSnapshot.$Shape;
            static create(properties?: konsul.federation.RaftSnapshot.$Properties): konsul.federation.RaftSnapshot;

            /**
             * Encodes the specified RaftSnapshot message. Does not implicitly {@link konsul.federation.RaftSnapshot.verify|verify} messages.
             * @param message RaftSnapshot message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.RaftSnapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RaftSnapshot message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.RaftSnapshot & konsul.federation.RaftSnapshot.$Shape} RaftSnapshot
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.RaftSnapshot & konsul.federation.RaftSnapshot.$Shape;
        }

        namespace RaftSnapshot {

            /** Properties of a RaftSnapshot. */
            interface $Properties {

                /** RaftSnapshot id */
                id?: (string|null);

                /** RaftSnapshot index */
                index?: (number|null);

                /** RaftSnapshot term */
                term?: (number|null);

                /** RaftSnapshot configuration */
                configuration?: (Uint8Array|null);

                /** RaftSnapshot configurationIndex */
                configurationIndex?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RaftSnapshot. */
            type $Shape = konsul.federation.RaftSnapshot.$Properties;
        }

        /**
         * Properties of a VoterState.
         * @deprecated Use konsul.federation.VoterState.$Properties instead.
         */
        interface IVoterState extends konsul.federation.VoterState.$Properties {
        }

        /** Represents a VoterState. */
        class VoterState {

            /**
             * Constructs a new VoterState.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.VoterState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VoterState id. */
            id: string;

            /** VoterState saveCount. */
            saveCount: number;

            /** VoterState term. */
            term: number;

            /** VoterState votedFor. */
            votedFor?: (string|null);

            /** VoterState commitIndex. */
            commitIndex: number;

            /** VoterState snapshot. */
            snapshot?: (konsul.federation.RaftSnapshot.$Properties|null);

            /** VoterState entries. */
            entries: konsul.federation.RaftEntry.$Properties[];

            /** VoterState claimTerm. */
            claimTerm: number;

            /**
             * Creates a new VoterState instance using the specified properties.
             * @param [properties] Properties to set
             * @returns VoterState instance
             */
            static create(properties: konsul.federation.VoterState.$Shape): konsul.federation.VoterState & konsul.federation.VoterState.$Shape;
            static create(properties?: konsul.federation.VoterState.$Properties): konsul.federation.VoterState;

            /**
             * Encodes the specified VoterState message. Does not implicitly {@link konsul.federation.VoterState.verify|verify} messages.
             * @param message VoterState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.VoterState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VoterState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.VoterState & konsul.federation.VoterState.$Shape} VoterState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.VoterState & konsul.federation.VoterState.$Shape;
        }

        namespace VoterState {

            /** Properties of a VoterState. */
            interface $Properties {

                /** VoterState id */
                id?: (string|null);

                /** VoterState saveCount */
                saveCount?: (number|null);

                /** VoterState term */
                term?: (number|null);

                /** VoterState votedFor */
                votedFor?: (string|null);

                /** VoterState commitIndex */
                commitIndex?: (number|null);

                /** VoterState snapshot */
                snapshot?: (konsul.federation.RaftSnapshot.$Properties|null);

                /** VoterState entries */
                entries?: (konsul.federation.RaftEntry.$Properties[]|null);

                /** VoterState claimTerm */
                claimTerm?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a VoterState. */
            type $Shape = konsul.federation.VoterState.$Properties;
        }

        /**
         * Properties of an Ask.
         * @deprecated Use konsul.federation.Ask.$Properties instead.
         */
        interface IAsk extends konsul.federation.Ask.$Properties {
        }

        /** Represents an Ask. */
        class Ask {

            /**
             * Constructs a new Ask.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Ask.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Ask record. */
            record?: (konsul.federation.FederationRecord.$Properties|null);

            /** Ask question. */
            question: string;

            /**
             * Creates a new Ask instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Ask instance
             */
            static create(properties: konsul.federation.Ask.$Shape): konsul.federation.Ask & konsul.federation.Ask.$Shape;
            static create(properties?: konsul.federation.Ask.$Properties): konsul.federation.Ask;

            /**
             * Encodes the specified Ask message. Does not implicitly {@link konsul.federation.Ask.verify|verify} messages.
             * @param message Ask message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Ask.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Ask message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Ask & konsul.federation.Ask.$Shape} Ask
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Ask & konsul.federation.Ask.$Shape;
        }

        namespace Ask {

            /** Properties of an Ask. */
            interface $Properties {

                /** Ask record */
                record?: (konsul.federation.FederationRecord.$Properties|null);

                /** Ask question */
                question?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Ask. */
            type $Shape = konsul.federation.Ask.$Properties;
        }

        /**
         * Properties of a Stranger.
         * @deprecated Use konsul.federation.Stranger.$Properties instead.
         */
        interface IStranger extends konsul.federation.Stranger.$Properties {
        }

        /** Represents a Stranger. */
        class Stranger {

            /**
             * Constructs a new Stranger.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Stranger.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Stranger question. */
            question: string;

            /**
             * Creates a new Stranger instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Stranger instance
             */
            static create(properties: konsul.federation.Stranger.$Shape): konsul.federation.Stranger & konsul.federation.Stranger.$Shape;
            static create(properties?: konsul.federation.Stranger.$Properties): konsul.federation.Stranger;

            /**
             * Encodes the specified Stranger message. Does not implicitly {@link konsul.federation.Stranger.verify|verify} messages.
             * @param message Stranger message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Stranger.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Stranger message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Stranger & konsul.federation.Stranger.$Shape} Stranger
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Stranger & konsul.federation.Stranger.$Shape;
        }

        namespace Stranger {

            /** Properties of a Stranger. */
            interface $Properties {

                /** Stranger question */
                question?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Stranger. */
            type $Shape = konsul.federation.Stranger.$Properties;
        }

        /**
         * Properties of a Join.
         * @deprecated Use konsul.federation.Join.$Properties instead.
         */
        interface IJoin extends konsul.federation.Join.$Properties {
        }

        /** Represents a Join. */
        class Join {

            /**
             * Constructs a new Join.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Join.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Join isPreview. */
            isPreview: boolean;

            /**
             * Creates a new Join instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Join instance
             */
            static create(properties: konsul.federation.Join.$Shape): konsul.federation.Join & konsul.federation.Join.$Shape;
            static create(properties?: konsul.federation.Join.$Properties): konsul.federation.Join;

            /**
             * Encodes the specified Join message. Does not implicitly {@link konsul.federation.Join.verify|verify} messages.
             * @param message Join message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Join.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Join message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Join & konsul.federation.Join.$Shape} Join
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Join & konsul.federation.Join.$Shape;
        }

        namespace Join {

            /** Properties of a Join. */
            interface $Properties {

                /** Join isPreview */
                isPreview?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Join. */
            type $Shape = konsul.federation.Join.$Properties;
        }

        /**
         * Properties of a Joined.
         * @deprecated Use konsul.federation.Joined.$Properties instead.
         */
        interface IJoined extends konsul.federation.Joined.$Properties {
        }

        /** Represents a Joined. */
        class Joined {

            /**
             * Constructs a new Joined.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Joined.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Joined record. */
            record?: (konsul.federation.FederationRecord.$Properties|null);

            /**
             * Creates a new Joined instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Joined instance
             */
            static create(properties: konsul.federation.Joined.$Shape): konsul.federation.Joined & konsul.federation.Joined.$Shape;
            static create(properties?: konsul.federation.Joined.$Properties): konsul.federation.Joined;

            /**
             * Encodes the specified Joined message. Does not implicitly {@link konsul.federation.Joined.verify|verify} messages.
             * @param message Joined message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Joined.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Joined message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Joined & konsul.federation.Joined.$Shape} Joined
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Joined & konsul.federation.Joined.$Shape;
        }

        namespace Joined {

            /** Properties of a Joined. */
            interface $Properties {

                /** Joined record */
                record?: (konsul.federation.FederationRecord.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Joined. */
            type $Shape = konsul.federation.Joined.$Properties;
        }

        /**
         * Properties of a ReplicationRequest.
         * @deprecated Use konsul.federation.ReplicationRequest.$Properties instead.
         */
        interface IReplicationRequest extends konsul.federation.ReplicationRequest.$Properties {
        }

        /** Represents a ReplicationRequest. */
        class ReplicationRequest {

            /**
             * Constructs a new ReplicationRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.ReplicationRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReplicationRequest lastReplicatedIndex. */
            lastReplicatedIndex?: (number|null);

            /** ReplicationRequest run. */
            run: Uint8Array;

            /** ReplicationRequest key. */
            key?: (string|null);

            /** ReplicationRequest federation. */
            federation: string;

            /** ReplicationRequest claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** ReplicationRequest number. */
            number: number;

            /** ReplicationRequest isRecovery. */
            isRecovery: boolean;

            /** ReplicationRequest by. */
            by?: (Uint8Array|null);

            /** ReplicationRequest last. */
            last?: (konsul.federation.Run.$Properties|null);

            /** ReplicationRequest seen. */
            seen: konsul.federation.Version.$Properties[];

            /** ReplicationRequest revision. */
            revision?: (number|null);

            /** ReplicationRequest waitMs. */
            waitMs: number;

            /** ReplicationRequest digests. */
            digests?: (Uint8Array|null);

            /** ReplicationRequest buckets. */
            buckets: number[];

            /** ReplicationRequest after. */
            after?: (string|null);

            /** ReplicationRequest isLast. */
            isLast: boolean;

            /** ReplicationRequest isChangesFirst. */
            isChangesFirst: boolean;

            /** ReplicationRequest known. */
            known: Uint8Array;

            /** ReplicationRequest isPreview. */
            isPreview: boolean;

            /** ReplicationRequest voterId. */
            voterId: string;

            /**
             * Creates a new ReplicationRequest instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReplicationRequest instance
             */
            static create(properties: konsul.federation.ReplicationRequest.$Shape): konsul.federation.ReplicationRequest & konsul.federation.ReplicationRequest.$Shape;
            static create(properties?: konsul.federation.ReplicationRequest.$Properties): konsul.federation.ReplicationRequest;

            /**
             * Encodes the specified ReplicationRequest message. Does not implicitly {@link konsul.federation.ReplicationRequest.verify|verify} messages.
             * @param message ReplicationRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.ReplicationRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicationRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.ReplicationRequest & konsul.federation.ReplicationRequest.$Shape} ReplicationRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.ReplicationRequest & konsul.federation.ReplicationRequest.$Shape;
        }

        namespace ReplicationRequest {

            /** Properties of a ReplicationRequest. */
            interface $Properties {

                /** ReplicationRequest lastReplicatedIndex */
                lastReplicatedIndex?: (number|null);

                /** ReplicationRequest run */
                run?: (Uint8Array|null);

                /** ReplicationRequest key */
                key?: (string|null);

                /** ReplicationRequest federation */
                federation?: (string|null);

                /** ReplicationRequest claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** ReplicationRequest number */
                number?: (number|null);

                /** ReplicationRequest isRecovery */
                isRecovery?: (boolean|null);

                /** ReplicationRequest by */
                by?: (Uint8Array|null);

                /** ReplicationRequest last */
                last?: (konsul.federation.Run.$Properties|null);

                /** ReplicationRequest seen */
                seen?: (konsul.federation.Version.$Properties[]|null);

                /** ReplicationRequest revision */
                revision?: (number|null);

                /** ReplicationRequest waitMs */
                waitMs?: (number|null);

                /** ReplicationRequest digests */
                digests?: (Uint8Array|null);

                /** ReplicationRequest buckets */
                buckets?: (number[]|null);

                /** ReplicationRequest after */
                after?: (string|null);

                /** ReplicationRequest isLast */
                isLast?: (boolean|null);

                /** ReplicationRequest isChangesFirst */
                isChangesFirst?: (boolean|null);

                /** ReplicationRequest known */
                known?: (Uint8Array|null);

                /** ReplicationRequest isPreview */
                isPreview?: (boolean|null);

                /** ReplicationRequest voterId */
                voterId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReplicationRequest. */
            type $Shape = konsul.federation.ReplicationRequest.$Properties;
        }

        /**
         * Properties of a ReplicationResponse.
         * @deprecated Use konsul.federation.ReplicationResponse.$Properties instead.
         */
        interface IReplicationResponse extends konsul.federation.ReplicationResponse.$Properties {
        }

        /** Represents a ReplicationResponse. */
        class ReplicationResponse {

            /**
             * Constructs a new ReplicationResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.ReplicationResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReplicationResponse currentIndex. */
            currentIndex: number;

            /** ReplicationResponse entries. */
            entries: konsul.federation.ReplicatedEntry.$Properties[];

            /** ReplicationResponse fullSyncRequired. */
            fullSyncRequired: boolean;

            /** ReplicationResponse run. */
            run: Uint8Array;

            /** ReplicationResponse key. */
            key?: (string|null);

            /** ReplicationResponse number. */
            number: number;

            /** ReplicationResponse revision. */
            revision: number;

            /** ReplicationResponse claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** ReplicationResponse members. */
            members: string[];

            /** ReplicationResponse gone. */
            gone: string[];

            /** ReplicationResponse line. */
            line: konsul.federation.Run.$Properties[];

            /** ReplicationResponse isDone. */
            isDone: boolean;

            /** ReplicationResponse digest. */
            digest?: (Uint8Array|null);

            /** ReplicationResponse digests. */
            digests?: (konsul.federation.Digests.$Properties|null);

            /** ReplicationResponse buckets. */
            buckets?: (konsul.federation.Buckets.$Properties|null);

            /**
             * Creates a new ReplicationResponse instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReplicationResponse instance
             */
            static create(properties: konsul.federation.ReplicationResponse.$Shape): konsul.federation.ReplicationResponse & konsul.federation.ReplicationResponse.$Shape;
            static create(properties?: konsul.federation.ReplicationResponse.$Properties): konsul.federation.ReplicationResponse;

            /**
             * Encodes the specified ReplicationResponse message. Does not implicitly {@link konsul.federation.ReplicationResponse.verify|verify} messages.
             * @param message ReplicationResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.ReplicationResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicationResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.ReplicationResponse & konsul.federation.ReplicationResponse.$Shape} ReplicationResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.ReplicationResponse & konsul.federation.ReplicationResponse.$Shape;
        }

        namespace ReplicationResponse {

            /** Properties of a ReplicationResponse. */
            interface $Properties {

                /** ReplicationResponse currentIndex */
                currentIndex?: (number|null);

                /** ReplicationResponse entries */
                entries?: (konsul.federation.ReplicatedEntry.$Properties[]|null);

                /** ReplicationResponse fullSyncRequired */
                fullSyncRequired?: (boolean|null);

                /** ReplicationResponse run */
                run?: (Uint8Array|null);

                /** ReplicationResponse key */
                key?: (string|null);

                /** ReplicationResponse number */
                number?: (number|null);

                /** ReplicationResponse revision */
                revision?: (number|null);

                /** ReplicationResponse claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** ReplicationResponse members */
                members?: (string[]|null);

                /** ReplicationResponse gone */
                gone?: (string[]|null);

                /** ReplicationResponse line */
                line?: (konsul.federation.Run.$Properties[]|null);

                /** ReplicationResponse isDone */
                isDone?: (boolean|null);

                /** ReplicationResponse digest */
                digest?: (Uint8Array|null);

                /** ReplicationResponse digests */
                digests?: (konsul.federation.Digests.$Properties|null);

                /** ReplicationResponse buckets */
                buckets?: (konsul.federation.Buckets.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReplicationResponse. */
            type $Shape = konsul.federation.ReplicationResponse.$Properties;
        }

        /**
         * Properties of a Digests.
         * @deprecated Use konsul.federation.Digests.$Properties instead.
         */
        interface IDigests extends konsul.federation.Digests.$Properties {
        }

        /** Represents a Digests. */
        class Digests {

            /**
             * Constructs a new Digests.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Digests.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Digests nodes. */
            nodes: number[];

            /** Digests digests. */
            digests: Uint8Array[];

            /**
             * Creates a new Digests instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Digests instance
             */
            static create(properties: konsul.federation.Digests.$Shape): konsul.federation.Digests & konsul.federation.Digests.$Shape;
            static create(properties?: konsul.federation.Digests.$Properties): konsul.federation.Digests;

            /**
             * Encodes the specified Digests message. Does not implicitly {@link konsul.federation.Digests.verify|verify} messages.
             * @param message Digests message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Digests.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Digests message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Digests & konsul.federation.Digests.$Shape} Digests
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Digests & konsul.federation.Digests.$Shape;
        }

        namespace Digests {

            /** Properties of a Digests. */
            interface $Properties {

                /** Digests nodes */
                nodes?: (number[]|null);

                /** Digests digests */
                digests?: (Uint8Array[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Digests. */
            type $Shape = konsul.federation.Digests.$Properties;
        }

        /**
         * Properties of a Buckets.
         * @deprecated Use konsul.federation.Buckets.$Properties instead.
         */
        interface IBuckets extends konsul.federation.Buckets.$Properties {
        }

        /** Represents a Buckets. */
        class Buckets {

            /**
             * Constructs a new Buckets.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Buckets.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Buckets buckets. */
            buckets: number[];

            /** Buckets after. */
            after?: (string|null);

            /** Buckets until. */
            until?: (string|null);

            /** Buckets kept. */
            kept: Uint8Array;

            /**
             * Creates a new Buckets instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Buckets instance
             */
            static create(properties: konsul.federation.Buckets.$Shape): konsul.federation.Buckets & konsul.federation.Buckets.$Shape;
            static create(properties?: konsul.federation.Buckets.$Properties): konsul.federation.Buckets;

            /**
             * Encodes the specified Buckets message. Does not implicitly {@link konsul.federation.Buckets.verify|verify} messages.
             * @param message Buckets message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Buckets.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Buckets message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Buckets & konsul.federation.Buckets.$Shape} Buckets
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Buckets & konsul.federation.Buckets.$Shape;
        }

        namespace Buckets {

            /** Properties of a Buckets. */
            interface $Properties {

                /** Buckets buckets */
                buckets?: (number[]|null);

                /** Buckets after */
                after?: (string|null);

                /** Buckets until */
                until?: (string|null);

                /** Buckets kept */
                kept?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Buckets. */
            type $Shape = konsul.federation.Buckets.$Properties;
        }

        /**
         * Properties of a ReplicatedEntry.
         * @deprecated Use konsul.federation.ReplicatedEntry.$Properties instead.
         */
        interface IReplicatedEntry extends konsul.federation.ReplicatedEntry.$Properties {
        }

        /** Represents a ReplicatedEntry. */
        class ReplicatedEntry {

            /**
             * Constructs a new ReplicatedEntry.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.ReplicatedEntry.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReplicatedEntry type. */
            type: konsul.federation.ReplicatedEntry.EntryType;

            /** ReplicatedEntry key. */
            key: string;

            /** ReplicatedEntry value. */
            value: Uint8Array;

            /** ReplicatedEntry modifyIndex. */
            modifyIndex: number;

            /** ReplicatedEntry deleted. */
            deleted: boolean;

            /** ReplicatedEntry runPlace. */
            runPlace: number;

            /** ReplicatedEntry run. */
            run: Uint8Array;

            /**
             * Creates a new ReplicatedEntry instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ReplicatedEntry instance
             */
            static create(properties: konsul.federation.ReplicatedEntry.$Shape): konsul.federation.ReplicatedEntry & konsul.federation.ReplicatedEntry.$Shape;
            static create(properties?: konsul.federation.ReplicatedEntry.$Properties): konsul.federation.ReplicatedEntry;

            /**
             * Encodes the specified ReplicatedEntry message. Does not implicitly {@link konsul.federation.ReplicatedEntry.verify|verify} messages.
             * @param message ReplicatedEntry message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.ReplicatedEntry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReplicatedEntry message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.ReplicatedEntry & konsul.federation.ReplicatedEntry.$Shape} ReplicatedEntry
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.ReplicatedEntry & konsul.federation.ReplicatedEntry.$Shape;
        }

        namespace ReplicatedEntry {

            /** Properties of a ReplicatedEntry. */
            interface $Properties {

                /** ReplicatedEntry type */
                type?: (konsul.federation.ReplicatedEntry.EntryType|null);

                /** ReplicatedEntry key */
                key?: (string|null);

                /** ReplicatedEntry value */
                value?: (Uint8Array|null);

                /** ReplicatedEntry modifyIndex */
                modifyIndex?: (number|null);

                /** ReplicatedEntry deleted */
                deleted?: (boolean|null);

                /** ReplicatedEntry runPlace */
                runPlace?: (number|null);

                /** ReplicatedEntry run */
                run?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReplicatedEntry. */
            type $Shape = konsul.federation.ReplicatedEntry.$Properties;

            /** EntryType enum. */
            enum EntryType {

                /** KV value */
                KV = 0,

                /** ACL_POLICY value */
                ACL_POLICY = 1,

                /** ACL_TOKEN value */
                ACL_TOKEN = 2,

                /** CA_CERT value */
                CA_CERT = 3,

                /** INTENTION value */
                INTENTION = 4,

                /** ACL_ROLE value */
                ACL_ROLE = 5,

                /** PREPARED_QUERY value */
                PREPARED_QUERY = 6
            }
        }

        /**
         * Properties of a Prove.
         * @deprecated Use konsul.federation.Prove.$Properties instead.
         */
        interface IProve extends konsul.federation.Prove.$Properties {
        }

        /** Represents a Prove. */
        class Prove {

            /**
             * Constructs a new Prove.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Prove.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Prove federation. */
            federation: string;

            /** Prove claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** Prove token. */
            token: string;

            /**
             * Creates a new Prove instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Prove instance
             */
            static create(properties: konsul.federation.Prove.$Shape): konsul.federation.Prove & konsul.federation.Prove.$Shape;
            static create(properties?: konsul.federation.Prove.$Properties): konsul.federation.Prove;

            /**
             * Encodes the specified Prove message. Does not implicitly {@link konsul.federation.Prove.verify|verify} messages.
             * @param message Prove message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Prove.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Prove message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Prove & konsul.federation.Prove.$Shape} Prove
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Prove & konsul.federation.Prove.$Shape;
        }

        namespace Prove {

            /** Properties of a Prove. */
            interface $Properties {

                /** Prove federation */
                federation?: (string|null);

                /** Prove claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** Prove token */
                token?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Prove. */
            type $Shape = konsul.federation.Prove.$Properties;
        }

        /**
         * Properties of a Proof.
         * @deprecated Use konsul.federation.Proof.$Properties instead.
         */
        interface IProof extends konsul.federation.Proof.$Properties {
        }

        /** Represents a Proof. */
        class Proof {

            /**
             * Constructs a new Proof.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Proof.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Proof claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** Proof token. */
            token: string;

            /** Proof level. */
            level?: (konsul.federation.Version.$Properties|null);

            /**
             * Creates a new Proof instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Proof instance
             */
            static create(properties: konsul.federation.Proof.$Shape): konsul.federation.Proof & konsul.federation.Proof.$Shape;
            static create(properties?: konsul.federation.Proof.$Properties): konsul.federation.Proof;

            /**
             * Encodes the specified Proof message. Does not implicitly {@link konsul.federation.Proof.verify|verify} messages.
             * @param message Proof message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Proof.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Proof message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Proof & konsul.federation.Proof.$Shape} Proof
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Proof & konsul.federation.Proof.$Shape;
        }

        namespace Proof {

            /** Properties of a Proof. */
            interface $Properties {

                /** Proof claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** Proof token */
                token?: (string|null);

                /** Proof level */
                level?: (konsul.federation.Version.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Proof. */
            type $Shape = konsul.federation.Proof.$Properties;
        }

        /**
         * Properties of a RoleCommand.
         * @deprecated Use konsul.federation.RoleCommand.$Properties instead.
         */
        interface IRoleCommand extends konsul.federation.RoleCommand.$Properties {
        }

        /** Represents a RoleCommand. */
        class RoleCommand {

            /**
             * Constructs a new RoleCommand.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.RoleCommand.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RoleCommand random. */
            random: string;

            /** RoleCommand pool. */
            pool: string[];

            /** RoleCommand found. */
            found?: (konsul.federation.Found.$Properties|null);

            /** RoleCommand admit. */
            admit?: (konsul.federation.Admit.$Properties|null);

            /** RoleCommand join. */
            join?: (konsul.federation.Joined.$Properties|null);

            /** RoleCommand remove. */
            remove?: (konsul.federation.Remove.$Properties|null);

            /** RoleCommand hear. */
            hear?: (konsul.federation.Hear.$Properties|null);

            /** RoleCommand promote. */
            promote?: (konsul.federation.Promote.$Properties|null);

            /** RoleCommand freeze. */
            freeze?: (konsul.federation.Freeze.$Properties|null);

            /** RoleCommand thaw. */
            thaw?: (string|null);

            /** RoleCommand handOver. */
            handOver?: (konsul.federation.HandOver.$Properties|null);

            /** RoleCommand write. */
            write?: (konsul.federation.GlobalWrite.$Properties|null);

            /** RoleCommand apply. */
            apply?: (konsul.federation.TakeOver.$Properties|null);

            /** RoleCommand merge. */
            merge?: (konsul.federation.TakeOver.$Properties|null);

            /** RoleCommand coldStart. */
            coldStart?: (konsul.federation.ColdStart.$Properties|null);

            /** RoleCommand restore. */
            restore?: (konsul.federation.Restore.$Properties|null);

            /** RoleCommand reap. */
            reap?: (konsul.federation.Reap.$Properties|null);

            /** RoleCommand settle. */
            settle?: (konsul.federation.Settle.$Properties|null);

            /** RoleCommand startElections. */
            startElections?: (boolean|null);

            /** RoleCommand stopElections. */
            stopElections?: (boolean|null);

            /** RoleCommand joinGroup. */
            joinGroup?: (boolean|null);

            /** RoleCommand leaveGroup. */
            leaveGroup?: (string|null);

            /** RoleCommand saveVoter. */
            saveVoter?: (konsul.federation.VoterState.$Properties|null);

            /** RoleCommand lead. */
            lead?: (konsul.federation.Lead.$Properties|null);

            /** RoleCommand skip. */
            skip?: (string|null);

            /** RoleCommand promoteWithoutMajority. */
            promoteWithoutMajority?: (number|null);

            /** RoleCommand home. */
            home?: (konsul.federation.Home.$Properties|null);

            /** RoleCommand action. */
            action?: ("found"|"admit"|"join"|"remove"|"hear"|"promote"|"freeze"|"thaw"|"handOver"|"write"|"apply"|"merge"|"coldStart"|"restore"|"reap"|"settle"|"startElections"|"stopElections"|"joinGroup"|"leaveGroup"|"saveVoter"|"lead"|"skip"|"promoteWithoutMajority");

            /**
             * Creates a new RoleCommand instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RoleCommand instance
             */
            static create(properties: konsul.federation.RoleCommand.$Shape): konsul.federation.RoleCommand & konsul.federation.RoleCommand.$Shape;
            static create(properties?: konsul.federation.RoleCommand.$Properties): konsul.federation.RoleCommand;

            /**
             * Encodes the specified RoleCommand message. Does not implicitly {@link konsul.federation.RoleCommand.verify|verify} messages.
             * @param message RoleCommand message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.RoleCommand.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RoleCommand message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.RoleCommand & konsul.federation.RoleCommand.$Shape} RoleCommand
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.RoleCommand & konsul.federation.RoleCommand.$Shape;
        }

        namespace RoleCommand {

            /** Properties of a RoleCommand. */
            interface $Properties {

                /** RoleCommand random */
                random?: (string|null);

                /** RoleCommand pool */
                pool?: (string[]|null);

                /** RoleCommand found */
                found?: (konsul.federation.Found.$Properties|null);

                /** RoleCommand admit */
                admit?: (konsul.federation.Admit.$Properties|null);

                /** RoleCommand join */
                join?: (konsul.federation.Joined.$Properties|null);

                /** RoleCommand remove */
                remove?: (konsul.federation.Remove.$Properties|null);

                /** RoleCommand hear */
                hear?: (konsul.federation.Hear.$Properties|null);

                /** RoleCommand promote */
                promote?: (konsul.federation.Promote.$Properties|null);

                /** RoleCommand freeze */
                freeze?: (konsul.federation.Freeze.$Properties|null);

                /** RoleCommand thaw */
                thaw?: (string|null);

                /** RoleCommand handOver */
                handOver?: (konsul.federation.HandOver.$Properties|null);

                /** RoleCommand write */
                write?: (konsul.federation.GlobalWrite.$Properties|null);

                /** RoleCommand apply */
                apply?: (konsul.federation.TakeOver.$Properties|null);

                /** RoleCommand merge */
                merge?: (konsul.federation.TakeOver.$Properties|null);

                /** RoleCommand coldStart */
                coldStart?: (konsul.federation.ColdStart.$Properties|null);

                /** RoleCommand restore */
                restore?: (konsul.federation.Restore.$Properties|null);

                /** RoleCommand reap */
                reap?: (konsul.federation.Reap.$Properties|null);

                /** RoleCommand settle */
                settle?: (konsul.federation.Settle.$Properties|null);

                /** RoleCommand startElections */
                startElections?: (boolean|null);

                /** RoleCommand stopElections */
                stopElections?: (boolean|null);

                /** RoleCommand joinGroup */
                joinGroup?: (boolean|null);

                /** RoleCommand leaveGroup */
                leaveGroup?: (string|null);

                /** RoleCommand saveVoter */
                saveVoter?: (konsul.federation.VoterState.$Properties|null);

                /** RoleCommand lead */
                lead?: (konsul.federation.Lead.$Properties|null);

                /** RoleCommand skip */
                skip?: (string|null);

                /** RoleCommand promoteWithoutMajority */
                promoteWithoutMajority?: (number|null);

                /** RoleCommand home */
                home?: (konsul.federation.Home.$Properties|null);

                /** RoleCommand action */
                action?: ("found"|"admit"|"join"|"remove"|"hear"|"promote"|"freeze"|"thaw"|"handOver"|"write"|"apply"|"merge"|"coldStart"|"restore"|"reap"|"settle"|"startElections"|"stopElections"|"joinGroup"|"leaveGroup"|"saveVoter"|"lead"|"skip"|"promoteWithoutMajority");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a RoleCommand. */
            type $Shape = {
              random?: string|null;
              pool?: string[]|null;
              found?: konsul.federation.Found.$Shape|null;
              admit?: konsul.federation.Admit.$Shape|null;
              join?: konsul.federation.Joined.$Shape|null;
              remove?: konsul.federation.Remove.$Shape|null;
              hear?: konsul.federation.Hear.$Shape|null;
              promote?: konsul.federation.Promote.$Shape|null;
              freeze?: konsul.federation.Freeze.$Shape|null;
              thaw?: string|null;
              handOver?: konsul.federation.HandOver.$Shape|null;
              write?: konsul.federation.GlobalWrite.$Shape|null;
              apply?: konsul.federation.TakeOver.$Shape|null;
              merge?: konsul.federation.TakeOver.$Shape|null;
              coldStart?: konsul.federation.ColdStart.$Shape|null;
              restore?: konsul.federation.Restore.$Shape|null;
              reap?: konsul.federation.Reap.$Shape|null;
              settle?: konsul.federation.Settle.$Shape|null;
              startElections?: boolean|null;
              stopElections?: boolean|null;
              joinGroup?: boolean|null;
              leaveGroup?: string|null;
              saveVoter?: konsul.federation.VoterState.$Shape|null;
              lead?: konsul.federation.Lead.$Shape|null;
              skip?: string|null;
              promoteWithoutMajority?: number|null;
              home?: konsul.federation.Home.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ action?: undefined; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "found"; found: konsul.federation.Found.$Shape; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "admit"; found?: null; admit: konsul.federation.Admit.$Shape; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "join"; found?: null; admit?: null; join: konsul.federation.Joined.$Shape; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "remove"; found?: null; admit?: null; join?: null; remove: konsul.federation.Remove.$Shape; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "hear"; found?: null; admit?: null; join?: null; remove?: null; hear: konsul.federation.Hear.$Shape; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "promote"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote: konsul.federation.Promote.$Shape; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "freeze"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze: konsul.federation.Freeze.$Shape; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "thaw"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw: string; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "handOver"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver: konsul.federation.HandOver.$Shape; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "write"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write: konsul.federation.GlobalWrite.$Shape; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "apply"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply: konsul.federation.TakeOver.$Shape; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "merge"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge: konsul.federation.TakeOver.$Shape; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "coldStart"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart: konsul.federation.ColdStart.$Shape; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "restore"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore: konsul.federation.Restore.$Shape; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "reap"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap: konsul.federation.Reap.$Shape; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "settle"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle: konsul.federation.Settle.$Shape; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "startElections"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections: boolean; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "stopElections"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections: boolean; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "joinGroup"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup: boolean; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "leaveGroup"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup: string; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "saveVoter"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter: konsul.federation.VoterState.$Shape; lead?: null; skip?: null; promoteWithoutMajority?: null }|{ action?: "lead"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead: konsul.federation.Lead.$Shape; skip?: null; promoteWithoutMajority?: null }|{ action?: "skip"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip: string; promoteWithoutMajority?: null }|{ action?: "promoteWithoutMajority"; found?: null; admit?: null; join?: null; remove?: null; hear?: null; promote?: null; freeze?: null; thaw?: null; handOver?: null; write?: null; apply?: null; merge?: null; coldStart?: null; restore?: null; reap?: null; settle?: null; startElections?: null; stopElections?: null; joinGroup?: null; leaveGroup?: null; saveVoter?: null; lead?: null; skip?: null; promoteWithoutMajority: number })
            );
        }

        /**
         * Properties of a Lead.
         * @deprecated Use konsul.federation.Lead.$Properties instead.
         */
        interface ILead extends konsul.federation.Lead.$Properties {
        }

        /** Represents a Lead. */
        class Lead {

            /**
             * Constructs a new Lead.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Lead.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Lead term. */
            term: number;

            /** Lead rival. */
            rival?: (konsul.federation.FederationRecord.$Properties|null);

            /** Lead isPlanned. */
            isPlanned: boolean;

            /**
             * Creates a new Lead instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Lead instance
             */
            static create(properties: konsul.federation.Lead.$Shape): konsul.federation.Lead & konsul.federation.Lead.$Shape;
            static create(properties?: konsul.federation.Lead.$Properties): konsul.federation.Lead;

            /**
             * Encodes the specified Lead message. Does not implicitly {@link konsul.federation.Lead.verify|verify} messages.
             * @param message Lead message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Lead.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Lead message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Lead & konsul.federation.Lead.$Shape} Lead
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Lead & konsul.federation.Lead.$Shape;
        }

        namespace Lead {

            /** Properties of a Lead. */
            interface $Properties {

                /** Lead term */
                term?: (number|null);

                /** Lead rival */
                rival?: (konsul.federation.FederationRecord.$Properties|null);

                /** Lead isPlanned */
                isPlanned?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Lead. */
            type $Shape = konsul.federation.Lead.$Properties;
        }

        /**
         * Properties of a Found.
         * @deprecated Use konsul.federation.Found.$Properties instead.
         */
        interface IFound extends konsul.federation.Found.$Properties {
        }

        /** Represents a Found. */
        class Found {

            /**
             * Constructs a new Found.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Found.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Found secret. */
            secret: string;

            /**
             * Creates a new Found instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Found instance
             */
            static create(properties: konsul.federation.Found.$Shape): konsul.federation.Found & konsul.federation.Found.$Shape;
            static create(properties?: konsul.federation.Found.$Properties): konsul.federation.Found;

            /**
             * Encodes the specified Found message. Does not implicitly {@link konsul.federation.Found.verify|verify} messages.
             * @param message Found message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Found.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Found message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Found & konsul.federation.Found.$Shape} Found
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Found & konsul.federation.Found.$Shape;
        }

        namespace Found {

            /** Properties of a Found. */
            interface $Properties {

                /** Found secret */
                secret?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Found. */
            type $Shape = konsul.federation.Found.$Properties;
        }

        /**
         * Properties of an Admit.
         * @deprecated Use konsul.federation.Admit.$Properties instead.
         */
        interface IAdmit extends konsul.federation.Admit.$Properties {
        }

        /** Represents an Admit. */
        class Admit {

            /**
             * Constructs a new Admit.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Admit.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Admit datacenter. */
            datacenter: string;

            /**
             * Creates a new Admit instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Admit instance
             */
            static create(properties: konsul.federation.Admit.$Shape): konsul.federation.Admit & konsul.federation.Admit.$Shape;
            static create(properties?: konsul.federation.Admit.$Properties): konsul.federation.Admit;

            /**
             * Encodes the specified Admit message. Does not implicitly {@link konsul.federation.Admit.verify|verify} messages.
             * @param message Admit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Admit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Admit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Admit & konsul.federation.Admit.$Shape} Admit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Admit & konsul.federation.Admit.$Shape;
        }

        namespace Admit {

            /** Properties of an Admit. */
            interface $Properties {

                /** Admit datacenter */
                datacenter?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Admit. */
            type $Shape = konsul.federation.Admit.$Properties;
        }

        /**
         * Properties of a Remove.
         * @deprecated Use konsul.federation.Remove.$Properties instead.
         */
        interface IRemove extends konsul.federation.Remove.$Properties {
        }

        /** Represents a Remove. */
        class Remove {

            /**
             * Constructs a new Remove.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Remove.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Remove datacenter. */
            datacenter: string;

            /** Remove epoch. */
            epoch: number;

            /** Remove secret. */
            secret: string;

            /**
             * Creates a new Remove instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Remove instance
             */
            static create(properties: konsul.federation.Remove.$Shape): konsul.federation.Remove & konsul.federation.Remove.$Shape;
            static create(properties?: konsul.federation.Remove.$Properties): konsul.federation.Remove;

            /**
             * Encodes the specified Remove message. Does not implicitly {@link konsul.federation.Remove.verify|verify} messages.
             * @param message Remove message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Remove.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Remove message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Remove & konsul.federation.Remove.$Shape} Remove
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Remove & konsul.federation.Remove.$Shape;
        }

        namespace Remove {

            /** Properties of a Remove. */
            interface $Properties {

                /** Remove datacenter */
                datacenter?: (string|null);

                /** Remove epoch */
                epoch?: (number|null);

                /** Remove secret */
                secret?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Remove. */
            type $Shape = konsul.federation.Remove.$Properties;
        }

        /**
         * Properties of a Hear.
         * @deprecated Use konsul.federation.Hear.$Properties instead.
         */
        interface IHear extends konsul.federation.Hear.$Properties {
        }

        /** Represents a Hear. */
        class Hear {

            /**
             * Constructs a new Hear.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Hear.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Hear from. */
            from: string;

            /** Hear message. */
            message?: (konsul.federation.Message.$Properties|null);

            /**
             * Creates a new Hear instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Hear instance
             */
            static create(properties: konsul.federation.Hear.$Shape): konsul.federation.Hear & konsul.federation.Hear.$Shape;
            static create(properties?: konsul.federation.Hear.$Properties): konsul.federation.Hear;

            /**
             * Encodes the specified Hear message. Does not implicitly {@link konsul.federation.Hear.verify|verify} messages.
             * @param message Hear message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Hear.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Hear message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Hear & konsul.federation.Hear.$Shape} Hear
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Hear & konsul.federation.Hear.$Shape;
        }

        namespace Hear {

            /** Properties of a Hear. */
            interface $Properties {

                /** Hear from */
                from?: (string|null);

                /** Hear message */
                message?: (konsul.federation.Message.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Hear. */
            type $Shape = {
              from?: string|null;
              message?: konsul.federation.Message.$Shape|null;
              $unknowns?: Uint8Array[];
            };
        }

        /**
         * Properties of a Promote.
         * @deprecated Use konsul.federation.Promote.$Properties instead.
         */
        interface IPromote extends konsul.federation.Promote.$Properties {
        }

        /** Represents a Promote. */
        class Promote {

            /**
             * Constructs a new Promote.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Promote.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Promote epoch. */
            epoch: number;

            /** Promote without. */
            without: konsul.federation.Patience;

            /**
             * Creates a new Promote instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Promote instance
             */
            static create(properties: konsul.federation.Promote.$Shape): konsul.federation.Promote & konsul.federation.Promote.$Shape;
            static create(properties?: konsul.federation.Promote.$Properties): konsul.federation.Promote;

            /**
             * Encodes the specified Promote message. Does not implicitly {@link konsul.federation.Promote.verify|verify} messages.
             * @param message Promote message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Promote.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Promote message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Promote & konsul.federation.Promote.$Shape} Promote
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Promote & konsul.federation.Promote.$Shape;
        }

        namespace Promote {

            /** Properties of a Promote. */
            interface $Properties {

                /** Promote epoch */
                epoch?: (number|null);

                /** Promote without */
                without?: (konsul.federation.Patience|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Promote. */
            type $Shape = konsul.federation.Promote.$Properties;
        }

        /** Patience enum. */
        enum Patience {

            /** NOBODY value */
            NOBODY = 0,

            /** SILENT value */
            SILENT = 1,

            /** UNMERGED value */
            UNMERGED = 2
        }

        /**
         * Properties of a Freeze.
         * @deprecated Use konsul.federation.Freeze.$Properties instead.
         */
        interface IFreeze extends konsul.federation.Freeze.$Properties {
        }

        /** Represents a Freeze. */
        class Freeze {

            /**
             * Constructs a new Freeze.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Freeze.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Freeze to. */
            to: string;

            /** Freeze token. */
            token: string;

            /** Freeze epoch. */
            epoch: number;

            /**
             * Creates a new Freeze instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Freeze instance
             */
            static create(properties: konsul.federation.Freeze.$Shape): konsul.federation.Freeze & konsul.federation.Freeze.$Shape;
            static create(properties?: konsul.federation.Freeze.$Properties): konsul.federation.Freeze;

            /**
             * Encodes the specified Freeze message. Does not implicitly {@link konsul.federation.Freeze.verify|verify} messages.
             * @param message Freeze message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Freeze.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Freeze message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Freeze & konsul.federation.Freeze.$Shape} Freeze
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Freeze & konsul.federation.Freeze.$Shape;
        }

        namespace Freeze {

            /** Properties of a Freeze. */
            interface $Properties {

                /** Freeze to */
                to?: (string|null);

                /** Freeze token */
                token?: (string|null);

                /** Freeze epoch */
                epoch?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Freeze. */
            type $Shape = konsul.federation.Freeze.$Properties;
        }

        /**
         * Properties of a HandOver.
         * @deprecated Use konsul.federation.HandOver.$Properties instead.
         */
        interface IHandOver extends konsul.federation.HandOver.$Properties {
        }

        /** Represents a HandOver. */
        class HandOver {

            /**
             * Constructs a new HandOver.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.HandOver.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HandOver from. */
            from: string;

            /** HandOver proof. */
            proof?: (konsul.federation.Proof.$Properties|null);

            /**
             * Creates a new HandOver instance using the specified properties.
             * @param [properties] Properties to set
             * @returns HandOver instance
             */
            static create(properties: konsul.federation.HandOver.$Shape): konsul.federation.HandOver & konsul.federation.HandOver.$Shape;
            static create(properties?: konsul.federation.HandOver.$Properties): konsul.federation.HandOver;

            /**
             * Encodes the specified HandOver message. Does not implicitly {@link konsul.federation.HandOver.verify|verify} messages.
             * @param message HandOver message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.HandOver.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HandOver message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.HandOver & konsul.federation.HandOver.$Shape} HandOver
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.HandOver & konsul.federation.HandOver.$Shape;
        }

        namespace HandOver {

            /** Properties of a HandOver. */
            interface $Properties {

                /** HandOver from */
                from?: (string|null);

                /** HandOver proof */
                proof?: (konsul.federation.Proof.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HandOver. */
            type $Shape = konsul.federation.HandOver.$Properties;
        }

        /**
         * Properties of a GlobalWrite.
         * @deprecated Use konsul.federation.GlobalWrite.$Properties instead.
         */
        interface IGlobalWrite extends konsul.federation.GlobalWrite.$Properties {
        }

        /** Represents a GlobalWrite. */
        class GlobalWrite {

            /**
             * Constructs a new GlobalWrite.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.GlobalWrite.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** GlobalWrite claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** GlobalWrite id. */
            id?: (string|null);

            /** GlobalWrite operations. */
            operations: konsul.federation.WriteOperation.$Properties[];

            /**
             * Creates a new GlobalWrite instance using the specified properties.
             * @param [properties] Properties to set
             * @returns GlobalWrite instance
             */
            static create(properties: konsul.federation.GlobalWrite.$Shape): konsul.federation.GlobalWrite & konsul.federation.GlobalWrite.$Shape;
            static create(properties?: konsul.federation.GlobalWrite.$Properties): konsul.federation.GlobalWrite;

            /**
             * Encodes the specified GlobalWrite message. Does not implicitly {@link konsul.federation.GlobalWrite.verify|verify} messages.
             * @param message GlobalWrite message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.GlobalWrite.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a GlobalWrite message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.GlobalWrite & konsul.federation.GlobalWrite.$Shape} GlobalWrite
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.GlobalWrite & konsul.federation.GlobalWrite.$Shape;
        }

        namespace GlobalWrite {

            /** Properties of a GlobalWrite. */
            interface $Properties {

                /** GlobalWrite claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** GlobalWrite id */
                id?: (string|null);

                /** GlobalWrite operations */
                operations?: (konsul.federation.WriteOperation.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a GlobalWrite. */
            type $Shape = konsul.federation.GlobalWrite.$Properties;
        }

        /**
         * Properties of a WriteOperation.
         * @deprecated Use konsul.federation.WriteOperation.$Properties instead.
         */
        interface IWriteOperation extends konsul.federation.WriteOperation.$Properties {
        }

        /** Represents a WriteOperation. */
        class WriteOperation {

            /**
             * Constructs a new WriteOperation.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.WriteOperation.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WriteOperation type. */
            type: konsul.federation.WriteOperation.Type;

            /** WriteOperation key. */
            key: string;

            /** WriteOperation kind. */
            kind: number;

            /** WriteOperation value. */
            value: Uint8Array;

            /** WriteOperation expected. */
            expected?: (konsul.federation.Version.$Properties|null);

            /** WriteOperation isExpectedAbsent. */
            isExpectedAbsent: boolean;

            /**
             * Creates a new WriteOperation instance using the specified properties.
             * @param [properties] Properties to set
             * @returns WriteOperation instance
             */
            static create(properties: konsul.federation.WriteOperation.$Shape): konsul.federation.WriteOperation & konsul.federation.WriteOperation.$Shape;
            static create(properties?: konsul.federation.WriteOperation.$Properties): konsul.federation.WriteOperation;

            /**
             * Encodes the specified WriteOperation message. Does not implicitly {@link konsul.federation.WriteOperation.verify|verify} messages.
             * @param message WriteOperation message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.WriteOperation.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteOperation message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.WriteOperation & konsul.federation.WriteOperation.$Shape} WriteOperation
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.WriteOperation & konsul.federation.WriteOperation.$Shape;
        }

        namespace WriteOperation {

            /** Properties of a WriteOperation. */
            interface $Properties {

                /** WriteOperation type */
                type?: (konsul.federation.WriteOperation.Type|null);

                /** WriteOperation key */
                key?: (string|null);

                /** WriteOperation kind */
                kind?: (number|null);

                /** WriteOperation value */
                value?: (Uint8Array|null);

                /** WriteOperation expected */
                expected?: (konsul.federation.Version.$Properties|null);

                /** WriteOperation isExpectedAbsent */
                isExpectedAbsent?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WriteOperation. */
            type $Shape = konsul.federation.WriteOperation.$Properties;

            /** Type enum. */
            enum Type {

                /** SET value */
                SET = 0,

                /** DELETE value */
                DELETE = 1,

                /** DELETE_PREFIX value */
                DELETE_PREFIX = 2,

                /** CHECK value */
                CHECK = 3
            }
        }

        /**
         * Properties of a TakeOver.
         * @deprecated Use konsul.federation.TakeOver.$Properties instead.
         */
        interface ITakeOver extends konsul.federation.TakeOver.$Properties {
        }

        /** Represents a TakeOver. */
        class TakeOver {

            /**
             * Constructs a new TakeOver.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.TakeOver.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TakeOver revision. */
            revision: number;

            /** TakeOver claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /** TakeOver line. */
            line: konsul.federation.Run.$Properties[];

            /** TakeOver members. */
            members: string[];

            /** TakeOver gone. */
            gone: string[];

            /** TakeOver entries. */
            entries: konsul.federation.ReplicatedEntry.$Properties[];

            /** TakeOver absent. */
            absent: string[];

            /** TakeOver isCompared. */
            isCompared: boolean;

            /** TakeOver rest. */
            rest?: (konsul.federation.CatchUp.$Properties|null);

            /** TakeOver from. */
            from: string;

            /**
             * Creates a new TakeOver instance using the specified properties.
             * @param [properties] Properties to set
             * @returns TakeOver instance
             */
            static create(properties: konsul.federation.TakeOver.$Shape): konsul.federation.TakeOver & konsul.federation.TakeOver.$Shape;
            static create(properties?: konsul.federation.TakeOver.$Properties): konsul.federation.TakeOver;

            /**
             * Encodes the specified TakeOver message. Does not implicitly {@link konsul.federation.TakeOver.verify|verify} messages.
             * @param message TakeOver message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.TakeOver.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TakeOver message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.TakeOver & konsul.federation.TakeOver.$Shape} TakeOver
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.TakeOver & konsul.federation.TakeOver.$Shape;
        }

        namespace TakeOver {

            /** Properties of a TakeOver. */
            interface $Properties {

                /** TakeOver revision */
                revision?: (number|null);

                /** TakeOver claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** TakeOver line */
                line?: (konsul.federation.Run.$Properties[]|null);

                /** TakeOver members */
                members?: (string[]|null);

                /** TakeOver gone */
                gone?: (string[]|null);

                /** TakeOver entries */
                entries?: (konsul.federation.ReplicatedEntry.$Properties[]|null);

                /** TakeOver absent */
                absent?: (string[]|null);

                /** TakeOver isCompared */
                isCompared?: (boolean|null);

                /** TakeOver rest */
                rest?: (konsul.federation.CatchUp.$Properties|null);

                /** TakeOver from */
                from?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TakeOver. */
            type $Shape = konsul.federation.TakeOver.$Properties;
        }

        /**
         * Properties of a CatchUp.
         * @deprecated Use konsul.federation.CatchUp.$Properties instead.
         */
        interface ICatchUp extends konsul.federation.CatchUp.$Properties {
        }

        /** Represents a CatchUp. */
        class CatchUp {

            /**
             * Constructs a new CatchUp.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.CatchUp.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CatchUp position. */
            position?: (konsul.federation.Position.$Properties|null);

            /** CatchUp by. */
            by: Uint8Array;

            /** CatchUp top. */
            top?: (konsul.federation.Version.$Properties|null);

            /** CatchUp todo. */
            todo: number[];

            /** CatchUp after. */
            after?: (string|null);

            /**
             * Creates a new CatchUp instance using the specified properties.
             * @param [properties] Properties to set
             * @returns CatchUp instance
             */
            static create(properties: konsul.federation.CatchUp.$Shape): konsul.federation.CatchUp & konsul.federation.CatchUp.$Shape;
            static create(properties?: konsul.federation.CatchUp.$Properties): konsul.federation.CatchUp;

            /**
             * Encodes the specified CatchUp message. Does not implicitly {@link konsul.federation.CatchUp.verify|verify} messages.
             * @param message CatchUp message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.CatchUp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CatchUp message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.CatchUp & konsul.federation.CatchUp.$Shape} CatchUp
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.CatchUp & konsul.federation.CatchUp.$Shape;
        }

        namespace CatchUp {

            /** Properties of a CatchUp. */
            interface $Properties {

                /** CatchUp position */
                position?: (konsul.federation.Position.$Properties|null);

                /** CatchUp by */
                by?: (Uint8Array|null);

                /** CatchUp top */
                top?: (konsul.federation.Version.$Properties|null);

                /** CatchUp todo */
                todo?: (number[]|null);

                /** CatchUp after */
                after?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CatchUp. */
            type $Shape = konsul.federation.CatchUp.$Properties;
        }

        /**
         * Properties of a ColdStart.
         * @deprecated Use konsul.federation.ColdStart.$Properties instead.
         */
        interface IColdStart extends konsul.federation.ColdStart.$Properties {
        }

        /** Represents a ColdStart. */
        class ColdStart {

            /**
             * Constructs a new ColdStart.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.ColdStart.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Creates a new ColdStart instance using the specified properties.
             * @param [properties] Properties to set
             * @returns ColdStart instance
             */
            static create(properties: konsul.federation.ColdStart.$Shape): konsul.federation.ColdStart & konsul.federation.ColdStart.$Shape;
            static create(properties?: konsul.federation.ColdStart.$Properties): konsul.federation.ColdStart;

            /**
             * Encodes the specified ColdStart message. Does not implicitly {@link konsul.federation.ColdStart.verify|verify} messages.
             * @param message ColdStart message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.ColdStart.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ColdStart message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.ColdStart & konsul.federation.ColdStart.$Shape} ColdStart
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.ColdStart & konsul.federation.ColdStart.$Shape;
        }

        namespace ColdStart {

            /** Properties of a ColdStart. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ColdStart. */
            type $Shape = konsul.federation.ColdStart.$Properties;
        }

        /**
         * Properties of a Restore.
         * @deprecated Use konsul.federation.Restore.$Properties instead.
         */
        interface IRestore extends konsul.federation.Restore.$Properties {
        }

        /** Represents a Restore. */
        class Restore {

            /**
             * Constructs a new Restore.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Restore.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Restore record. */
            record?: (konsul.federation.FederationRecord.$Properties|null);

            /** Restore revision. */
            revision: number;

            /**
             * Creates a new Restore instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Restore instance
             */
            static create(properties: konsul.federation.Restore.$Shape): konsul.federation.Restore & konsul.federation.Restore.$Shape;
            static create(properties?: konsul.federation.Restore.$Properties): konsul.federation.Restore;

            /**
             * Encodes the specified Restore message. Does not implicitly {@link konsul.federation.Restore.verify|verify} messages.
             * @param message Restore message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Restore.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Restore message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Restore & konsul.federation.Restore.$Shape} Restore
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Restore & konsul.federation.Restore.$Shape;
        }

        namespace Restore {

            /** Properties of a Restore. */
            interface $Properties {

                /** Restore record */
                record?: (konsul.federation.FederationRecord.$Properties|null);

                /** Restore revision */
                revision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Restore. */
            type $Shape = konsul.federation.Restore.$Properties;
        }

        /**
         * Properties of a Reap.
         * @deprecated Use konsul.federation.Reap.$Properties instead.
         */
        interface IReap extends konsul.federation.Reap.$Properties {
        }

        /** Represents a Reap. */
        class Reap {

            /**
             * Constructs a new Reap.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Reap.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Reap keys. */
            keys: string[];

            /**
             * Creates a new Reap instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Reap instance
             */
            static create(properties: konsul.federation.Reap.$Shape): konsul.federation.Reap & konsul.federation.Reap.$Shape;
            static create(properties?: konsul.federation.Reap.$Properties): konsul.federation.Reap;

            /**
             * Encodes the specified Reap message. Does not implicitly {@link konsul.federation.Reap.verify|verify} messages.
             * @param message Reap message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Reap.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Reap message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Reap & konsul.federation.Reap.$Shape} Reap
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Reap & konsul.federation.Reap.$Shape;
        }

        namespace Reap {

            /** Properties of a Reap. */
            interface $Properties {

                /** Reap keys */
                keys?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Reap. */
            type $Shape = konsul.federation.Reap.$Properties;
        }

        /**
         * Properties of a Settle.
         * @deprecated Use konsul.federation.Settle.$Properties instead.
         */
        interface ISettle extends konsul.federation.Settle.$Properties {
        }

        /** Represents a Settle. */
        class Settle {

            /**
             * Constructs a new Settle.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Settle.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Settle revision. */
            revision: number;

            /** Settle keys. */
            keys: string[];

            /** Settle isLast. */
            isLast: boolean;

            /**
             * Creates a new Settle instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Settle instance
             */
            static create(properties: konsul.federation.Settle.$Shape): konsul.federation.Settle & konsul.federation.Settle.$Shape;
            static create(properties?: konsul.federation.Settle.$Properties): konsul.federation.Settle;

            /**
             * Encodes the specified Settle message. Does not implicitly {@link konsul.federation.Settle.verify|verify} messages.
             * @param message Settle message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Settle.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Settle message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Settle & konsul.federation.Settle.$Shape} Settle
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Settle & konsul.federation.Settle.$Shape;
        }

        namespace Settle {

            /** Properties of a Settle. */
            interface $Properties {

                /** Settle revision */
                revision?: (number|null);

                /** Settle keys */
                keys?: (string[]|null);

                /** Settle isLast */
                isLast?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Settle. */
            type $Shape = konsul.federation.Settle.$Properties;
        }

        /**
         * Properties of a RoleState.
         * @deprecated Use konsul.federation.RoleState.$Properties instead.
         */
        interface IRoleState extends konsul.federation.RoleState.$Properties {
        }

        /** Represents a RoleState. */
        class RoleState {

            /**
             * Constructs a new RoleState.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.RoleState.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RoleState record. */
            record?: (konsul.federation.FederationRecord.$Properties|null);

            /** RoleState line. */
            line: konsul.federation.Run.$Properties[];

            /** RoleState catchUp. */
            catchUp?: (konsul.federation.CatchUp.$Properties|null);

            /** RoleState horizon. */
            horizon?: (konsul.federation.Version.$Properties|null);

            /** RoleState freeze. */
            freeze?: (konsul.federation.Freeze.$Properties|null);

            /** RoleState closed. */
            closed?: (konsul.federation.Closed.$Properties|null);

            /** RoleState revision. */
            revision: number;

            /** RoleState origin. */
            origin?: (konsul.federation.Version.$Properties|null);

            /** RoleState removal. */
            removal?: (konsul.federation.Removal.$Properties|null);

            /** RoleState voter. */
            voter?: (konsul.federation.VoterState.$Properties|null);

            /**
             * Creates a new RoleState instance using the specified properties.
             * @param [properties] Properties to set
             * @returns RoleState instance
             */
            static create(properties: konsul.federation.RoleState.$Shape): konsul.federation.RoleState & konsul.federation.RoleState.$Shape;
            static create(properties?: konsul.federation.RoleState.$Properties): konsul.federation.RoleState;

            /**
             * Encodes the specified RoleState message. Does not implicitly {@link konsul.federation.RoleState.verify|verify} messages.
             * @param message RoleState message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.RoleState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RoleState message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.RoleState & konsul.federation.RoleState.$Shape} RoleState
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.RoleState & konsul.federation.RoleState.$Shape;
        }

        namespace RoleState {

            /** Properties of a RoleState. */
            interface $Properties {

                /** RoleState record */
                record?: (konsul.federation.FederationRecord.$Properties|null);

                /** RoleState line */
                line?: (konsul.federation.Run.$Properties[]|null);

                /** RoleState catchUp */
                catchUp?: (konsul.federation.CatchUp.$Properties|null);

                /** RoleState horizon */
                horizon?: (konsul.federation.Version.$Properties|null);

                /** RoleState freeze */
                freeze?: (konsul.federation.Freeze.$Properties|null);

                /** RoleState closed */
                closed?: (konsul.federation.Closed.$Properties|null);

                /** RoleState revision */
                revision?: (number|null);

                /** RoleState origin */
                origin?: (konsul.federation.Version.$Properties|null);

                /** RoleState removal */
                removal?: (konsul.federation.Removal.$Properties|null);

                /** RoleState voter */
                voter?: (konsul.federation.VoterState.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RoleState. */
            type $Shape = konsul.federation.RoleState.$Properties;
        }

        /**
         * Properties of a Removal.
         * @deprecated Use konsul.federation.Removal.$Properties instead.
         */
        interface IRemoval extends konsul.federation.Removal.$Properties {
        }

        /** Represents a Removal. */
        class Removal {

            /**
             * Constructs a new Removal.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Removal.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Removal federation. */
            federation: string;

            /** Removal claim. */
            claim?: (konsul.federation.Claim.$Properties|null);

            /**
             * Creates a new Removal instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Removal instance
             */
            static create(properties: konsul.federation.Removal.$Shape): konsul.federation.Removal & konsul.federation.Removal.$Shape;
            static create(properties?: konsul.federation.Removal.$Properties): konsul.federation.Removal;

            /**
             * Encodes the specified Removal message. Does not implicitly {@link konsul.federation.Removal.verify|verify} messages.
             * @param message Removal message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Removal.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Removal message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Removal & konsul.federation.Removal.$Shape} Removal
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Removal & konsul.federation.Removal.$Shape;
        }

        namespace Removal {

            /** Properties of a Removal. */
            interface $Properties {

                /** Removal federation */
                federation?: (string|null);

                /** Removal claim */
                claim?: (konsul.federation.Claim.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Removal. */
            type $Shape = konsul.federation.Removal.$Properties;
        }

        /**
         * Properties of a Closed.
         * @deprecated Use konsul.federation.Closed.$Properties instead.
         */
        interface IClosed extends konsul.federation.Closed.$Properties {
        }

        /** Represents a Closed. */
        class Closed {

            /**
             * Constructs a new Closed.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Closed.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Closed question. */
            question: string;

            /** Closed reason. */
            reason: konsul.federation.Closed.Reason;

            /** Closed line. */
            line: konsul.federation.Run.$Properties[];

            /** Closed heard. */
            heard: konsul.federation.Heard.$Properties[];

            /** Closed without. */
            without: konsul.federation.Patience;

            /** Closed hasMerged. */
            hasMerged: boolean;

            /** Closed isSettled. */
            isSettled: boolean;

            /**
             * Creates a new Closed instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Closed instance
             */
            static create(properties: konsul.federation.Closed.$Shape): konsul.federation.Closed & konsul.federation.Closed.$Shape;
            static create(properties?: konsul.federation.Closed.$Properties): konsul.federation.Closed;

            /**
             * Encodes the specified Closed message. Does not implicitly {@link konsul.federation.Closed.verify|verify} messages.
             * @param message Closed message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Closed.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Closed message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Closed & konsul.federation.Closed.$Shape} Closed
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Closed & konsul.federation.Closed.$Shape;
        }

        namespace Closed {

            /** Properties of a Closed. */
            interface $Properties {

                /** Closed question */
                question?: (string|null);

                /** Closed reason */
                reason?: (konsul.federation.Closed.Reason|null);

                /** Closed line */
                line?: (konsul.federation.Run.$Properties[]|null);

                /** Closed heard */
                heard?: (konsul.federation.Heard.$Properties[]|null);

                /** Closed without */
                without?: (konsul.federation.Patience|null);

                /** Closed hasMerged */
                hasMerged?: (boolean|null);

                /** Closed isSettled */
                isSettled?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Closed. */
            type $Shape = konsul.federation.Closed.$Properties;

            /** Reason enum. */
            enum Reason {

                /** EMPTIED value */
                EMPTIED = 0,

                /** RESTORED value */
                RESTORED = 1,

                /** BEHIND value */
                BEHIND = 2,

                /** PROMOTION value */
                PROMOTION = 3,

                /** ELECTION value */
                ELECTION = 4
            }
        }

        /**
         * Properties of a Heard.
         * @deprecated Use konsul.federation.Heard.$Properties instead.
         */
        interface IHeard extends konsul.federation.Heard.$Properties {
        }

        /** Represents a Heard. */
        class Heard {

            /**
             * Constructs a new Heard.
             * @param [properties] Properties to set
             */
            constructor(properties?: konsul.federation.Heard.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Heard datacenter. */
            datacenter: string;

            /** Heard seen. */
            seen: konsul.federation.Version.$Properties[];

            /** Heard isMerged. */
            isMerged: boolean;

            /**
             * Creates a new Heard instance using the specified properties.
             * @param [properties] Properties to set
             * @returns Heard instance
             */
            static create(properties: konsul.federation.Heard.$Shape): konsul.federation.Heard & konsul.federation.Heard.$Shape;
            static create(properties?: konsul.federation.Heard.$Properties): konsul.federation.Heard;

            /**
             * Encodes the specified Heard message. Does not implicitly {@link konsul.federation.Heard.verify|verify} messages.
             * @param message Heard message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: konsul.federation.Heard.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Heard message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {konsul.federation.Heard & konsul.federation.Heard.$Shape} Heard
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): konsul.federation.Heard & konsul.federation.Heard.$Shape;
        }

        namespace Heard {

            /** Properties of a Heard. */
            interface $Properties {

                /** Heard datacenter */
                datacenter?: (string|null);

                /** Heard seen */
                seen?: (konsul.federation.Version.$Properties[]|null);

                /** Heard isMerged */
                isMerged?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Heard. */
            type $Shape = konsul.federation.Heard.$Properties;
        }
    }
}
