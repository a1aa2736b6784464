import type { HomeWording, Texts } from './en.ts';

export const fr: Texts = {
  name: 'Français',
  direction: 'ltr',
  note: 'Traduit par une machine.',
  parts: { now: 'Aperçu', learning: 'Entraînement', peers: 'Pairs', mine: 'Ce pair', do: 'Actions' },
  noKey:
    "La clé du tableau de bord est absente de cette URL ou appartient à un autre pair. Ouvrez l'URL complète affichée par « murmur page ».",
  lost: "Le tableau de bord a perdu la connexion au pair et tente de la rétablir. Vérifiez que murmur est toujours en cours d'exécution.",
  gone: "Ce pair a quitté l'entraînement et s'est arrêté. Son répertoire de données est conservé.",
  since: ' depuis {time}',
  findings: {
    well: 'Fonctionnement normal : les tours sont certifiés et ce pair y participe.',
    wellPublic: 'Fonctionnement normal : les tours sont certifiés.',
    converged:
      "L'entraînement a convergé. Le modèle est prêt, et de nouveaux pairs peuvent encore participer.",
    ended: "L'entraînement est terminé. Le modèle est prêt.",
    starting: 'Ce pair démarre.',
    'catching-up': 'Ce pair se synchronise et a atteint le tour {round}.',
    stopped: 'Ce pair est arrêté.',
    diverged:
      'Ce pair a divergé : son modèle diffère de celui des autres pairs. Arrêtez-le et contactez les fondateurs.',
    conflict:
      'Le registre a bifurqué (fork) : deux blocs définitifs sont en conflit. Arrêtez ce pair et contactez les fondateurs.',
    alone:
      "Aucun autre pair n'est connecté{since}. Vérifiez que cette machine est en ligne et que les autres pairs sont démarrés.",
    'members-missing': {
      one: 'Un membre sur {members} est déconnecté{since}.',
      other: '{count} membres sur {members} sont déconnectés{since}.',
    },
    'only-member': "Le seul membre de l'entraînement est déconnecté{since}.",
    copied:
      "Une copie de ce pair a été démarrée ({time}) et vue à l'adresse {address}. Deux pairs ne doivent pas partager une clé. Arrêtez l'un des deux et ne le redémarrez pas.",
    goesOn: {
      one: "L'entraînement continue. Aucune action n'est requise : le membre se synchronise automatiquement à sa reconnexion.",
      other:
        "L'entraînement continue. Aucune action n'est requise : les membres se synchronisent automatiquement à leur reconnexion.",
    },
    stops:
      "Le quorum n'est pas atteint : aucun tour ne peut être certifié avant la reconnexion d'assez de membres.",
    reopen:
      "Si les membres absents sont partis définitivement, arrêtez ce pair et rétablissez l'entraînement sans eux :",
    anew: 'Si les membres absents sont partis définitivement, créez un nouvel entraînement à partir du modèle partagé :',
    'sites-missing':
      'L’agrégation sécurisée est en pause : une somme exige tous les sites. Demandez aux sites absents de démarrer leur pair.',
    'too-few-peers': {
      one: 'En attente d’un autre pair avec des données (requis au départ : {peers}). Partagez le lien. Les observateurs et les pairs en pause ne comptent pas.',
      other:
        'En attente de {count} autres pairs avec des données (requis au départ : {peers}). Partagez le lien. Les observateurs et les pairs en pause ne comptent pas.',
    },
    privacy: 'Seuls les pairs avec {privacy} peuvent entraîner ce modèle.',
    stalled: "Aucun tour n'a été certifié{since}.",
    resting: "L'entraînement est en pause : {reason}. Ce pair continue de voter.",
    inActions: 'Vous pouvez changer cela dans l’onglet « Actions ».',
    held: "Un résultat d'évaluation après le tour {round} est hors d'une limite fixée par les fondateurs. L'entraînement continue, mais les publications sont suspendues jusqu'à l'examen du modèle par les fondateurs.",
    unreachable:
      "Ce pair n'est pas joignable depuis Internet, sans doute à cause d'un NAT ou d'un pare-feu. Pour accepter les connexions entrantes, redirigez le port {port} de votre routeur vers cette machine.",
  },
  amendments: {
    title: 'Amendements',
    back: 'Retour au tour {round}',
    excluded: 'Exclus : {peers}',
    newSecret: 'Nouveau secret : les anciens liens ne fonctionnent plus',
    lost: 'Ce pair perd ses tours certifiés {from} à {to}. Enregistrez d’abord le modèle si vous en avez besoin.',
    lostOne: 'Ce pair perd son tour certifié {to}. Enregistrez d’abord le modèle si vous en avez besoin.',
    consent: {
      founders: 'Les fondateurs changent. Ils décident qui reçoit vos mises à jour du modèle.',
      spares: 'Les clés de secours changent. Leurs détenteurs peuvent signer à la place d’un fondateur.',
      invitationSignatures: 'Le nombre de fondateurs qui doivent signer une invitation change.',
      weights:
        'La pondération des pairs change. Les autres pairs peuvent voir à peu près combien de données vous avez.',
      privacy: 'La règle de confidentialité différentielle change.',
      rule: 'Une règle de l’entraînement change. Demandez aux fondateurs ce que cela implique pour vos données.',
    },
    needs: {
      signatures:
        'L’amendement prend effet quand les pairs des autres fondateurs signataires sont en ligne. Les tours d’ici là sont perdus.',
      consent: 'L’entraînement est arrêté : l’amendement des fondateurs requiert votre accord. Examinez-le :',
      link: 'L’entraînement est arrêté : les fondateurs ont remplacé le secret. Demandez-leur le nouveau lien, arrêtez ce pair, puis rejoignez :',
      choice:
        'L’entraînement est arrêté : les fondateurs ont signé deux amendements. Demandez-leur le lien valide, arrêtez ce pair, puis rejoignez :',
      policy: 'L’entraînement est arrêté tant que la politique de ce pair n’autorise pas l’amendement.',
      unknown: 'Ce pair n’a pas encore suivi l’amendement des fondateurs.',
    },
  },
  absence: {
    waiting: 'En attente de {names}',
    friend: 'quelqu’un',
    alone: 'Entraînement en solo jusqu’à ce qu’un ami soit en ligne',
    aloneHow:
      '{steps} pas sur {max} au plus sont faits. Ils seront partagés quand vous serez en ligne ensemble environ deux minutes.',
    saved:
      'Votre travail est enregistré, et sera partagé quand vous serez en ligne ensemble environ deux minutes.',
    quorum: 'L’entraînement reprend de lui-même quand vous êtes en ligne ensemble.',
    delta: 'Ce tour attend encore leur travail. S’il n’arrive pas, le tour continue sans lui.',
    unfinished: 'Terminé, sauf pour les fichiers de {names}',
    unfinishedHow:
      'Le modèle apprenait encore de ces fichiers quand leur entraînement s’est arrêté. Vous pouvez déjà l’utiliser. L’entraînement reprend à leur retour.',
    lasts: 'S’ils devraient être en ligne, ou sont partis pour de bon',
  },
  terms: {
    baseModel: 'Modèle de base : {model}',
    joining: 'Pour rejoindre, un pair de l’entraînement doit être en ligne.',
    turns:
      'Ensuite, vous pouvez entraîner à des moments différents, et devez être en ligne ensemble environ deux minutes de temps en temps pour échanger votre travail.',
    alwaysOn: 'Un ordinateur qui reste allumé vous en dispense.',
    quorum: 'Les tours exigent un quorum de membres en ligne.',
    sites: 'L’entraînement et les sommes exigent que tous les sites soient en ligne en même temps.',
    ended:
      'Cet entraînement est terminé. Qui le rejoint reçoit le modèle, mais n’entraîne rien, sauf si les fondateurs le prolongent.',
  },
  noTrainer: {
    observer: 'Aucun tour ne peut être certifié : ce pair est le seul membre, et c’est un observateur.',
    resting:
      'Aucun tour ne peut être certifié : l’entraînement est en pause sur ce pair, et aucun autre membre n’entraîne.',
    'no-deltas':
      'Aucun membre n’a envoyé de delta{since}. Les membres sont lents, observateurs, en pause ou sans budget de confidentialité.',
    invite: 'Faites d’un pair avec des données un membre, et envoyez-lui le lien qu’affiche cette commande :',
    ask: 'Ce pair est un invité, et ses deltas ne comptent qu’avec celui d’un membre. Si le fondateur n’a pas de données, demandez-lui d’exécuter cette commande, puis rejoignez avec le lien affiché :',
    look: 'Le tableau de bord de chaque pair indique s’il entraîne.',
  },
  reasons: {
    paused: "vous l'avez mis en pause",
    hours: "l'heure actuelle est hors de la plage d'entraînement",
    battery: 'la machine est sur batterie',
    'file-held': 'un autre programme a verrouillé un de ses fichiers',
    restored: 'ce pair a été restauré ou copié, et attend que les autres envoient les tours suivants',
    'site-absent': 'le modèle oublierait les données d’un site qui ne s’entraîne pas',
    'deltas-expire': 'ses deltas expirent sans cesse ; demandez une invitation à un fondateur',
    'in-use': 'la machine est utilisée',
    disk: 'le disque est presque plein',
    memory: 'la limite de mémoire est trop basse pour entraîner',
    recites: 'le modèle commence à réciter votre texte ; ajoutez du texte, ou autorisez-le avec --memorize',
    'budget-spent': 'le budget de confidentialité (ε) est épuisé',
  },
  study: {
    title: 'Étude multicentrique, sans entraînement',
    well: "Les statistiques de tous les sites sont en cours d'agrégation.",
    ended: "L'étude est terminée. Affichez ses résultats avec `murmur eval --all-sites`.",
  },
  now: {
    fineTuning: 'Fine-tuning de {model}',
    fineTuningUnnamed: "Fine-tuning d'un modèle pré-entraîné",
    training: "Entraînement d'un modèle à partir de zéro",
    parameters: '{parameters} paramètres',
    partlyTrained: '{parameters} paramètres, dont {trained} entraînables',
    progress: "Progression de l'entraînement",
    round: '{round} sur {rounds}',
    certified: 'certifié {ago}',
    never: "aucun tour n'est encore certifié",
    timeLeft: 'Temps restant',
    done: 'Terminé',
    noEstimate: "pas d'estimation",
    atThisPace: 'au rythme actuel',
    untilConverged: "jusqu'à ce qu'aucun pair ne progresse",
    lossAfter: 'Perte de validation, tour {round}',
    loss: 'Perte de validation',
    lossOnAfter: 'Perte sur {set}, tour {round}',
    lossOn: 'Perte sur {set}',
    lower: "{share} de moins qu'au départ",
    higher: "{share} de plus qu'au départ",
    start: "avant l'entraînement : {loss}",
    noValidation:
      "Ce pair n'a pas de perte de validation. L'onglet Entraînement montre la perte d'entraînement de tous les pairs.",
    tokens: 'Entraîné sur',
    speed: '{rate}, tous les pairs',
    data: 'Vos données',
    files: { one: '{number} fichier', other: '{number} fichiers' },
    conversations: { one: '{number} conversation', other: '{number} conversations' },
    passes: 'époque {number}',
    peersOnline: '{count} sur {peers} en ligne',
    peersTraining: "{count} sur {peers} en cours d'entraînement",
    deltas: { one: 'Tour {round} : {number} delta', other: 'Tour {round} : {number} deltas' },
    weight: 'du poids',
    waitsFor: 'En attente de',
  },
  transcribe: {
    title: 'Transcrire un enregistrement',
    how: 'Choisissez un fichier audio pour comparer sa transcription avant et après l’entraînement. Il reste sur cet ordinateur. Les transcriptions sont des brouillons à corriger.',
  },
  purpose: {
    speech:
      'Les participants entraînent ensemble un modèle de reconnaissance vocale, chacun sur ses propres enregistrements et sa propre machine.',
    text: 'Les participants entraînent ensemble un modèle de langue, chacun sur ses textes et sa machine.',
    chat: 'Les participants entraînent ensemble un modèle de dialogue, chacun sur ses documents ou conversations et sa machine.',
    table:
      'Les participants entraînent un modèle qui prédit un résultat à partir d’une ligne d’un tableau. Chacun garde son tableau.',
    arrays:
      'Les participants entraînent ensemble un modèle, chacun sur ses images ou autres données numériques et sa machine.',
    statistics:
      'Plusieurs sites calculent des statistiques communes sur leurs tableaux. Chacun garde son tableau.',
    organizers: 'Le mot des organisateurs',
    noLoss:
      'Il n’y a pas de courbe de perte : aucun pair n’a déclaré de perte dans les tours connus de ce tableau de bord.',
  },
  join: {
    title: 'Devenir volontaire',
    how: "Installez murmur et lancez ceci, avec vos données à la place de `PATH`. Aucun port ouvert n'est requis, et Ctrl-C l'arrête.",
    unpack: 'Décompressez l’archive portable de Murmuration pour votre système, et ouvrez Murmuration.',
    paste: 'Collez le lien de l’entraînement dans l’écran d’accueil.',
    review: 'Choisissez vos fichiers, vérifiez ce que vous partagez, et démarrez.',
    copyLink: 'Copier le lien',
    inTerminal: 'Ou dans un terminal',
    closed: 'Cet entraînement est fermé au public.',
    sites:
      'Seuls les sites inscrits à sa création peuvent y contribuer. Adressez-vous aux organisateurs pour participer.',
    ended: 'Cet entraînement n’accepte plus de volontaires. Demandez les résultats aux organisateurs.',
    seenByPeers:
      'Vos fichiers ne sont pas envoyés. Toute personne qui a le lien peut obtenir vos mises à jour et le modèle partagé, et voir votre adresse IP, votre volume d’entraînement et la taille approximative de vos données.',
    seenAsSums:
      'Vos fichiers ne sont pas envoyés. Avec l’agrégation sécurisée, les autres voient des sommes sur tous les sites, et votre adresse IP. Les sommes et les résultats peuvent tout de même renseigner sur vos données.',
    required: 'Cet entraînement exige la confidentialité différentielle, avec ε d’au plus {epsilon}.',
    askForLink: 'Demandez le lien aux organisateurs.',
    copy: 'Copier la commande',
    shared: 'Ce que vous partagez',
    seen: "Vos fichiers ne sont pas envoyés. Votre hôte voit vos mises à jour du modèle, votre adresse IP et votre volume d'entraînement. D'autres pairs peuvent aussi voir votre adresse.",
    reveals:
      'Les mises à jour et le modèle partagé peuvent révéler vos données. La confidentialité différentielle (`--privacy`) limite ce risque.',
    quotes:
      'Avec « Langue et style » (`--no-memorize`), le modèle apprend la langue, le style et le savoir-faire. Avec « Faits, mot pour mot » (`--memorize`), il apprend à citer les petits jeux de données : toute personne qui a le modèle peut lire vos phrases.',
  },
  pools: {
    members: 'Membres',
    membersWork: 'Travail des membres',
    title: 'Pools',
    online: 'Volontaires en ligne',
    queued: "En file d'attente",
    merged: 'Travail fusionné',
    deltas: 'Deltas fusionnés',
    host: 'Hôte',
    places: 'Places occupées',
    none: "Aucun membre n'héberge de pool pour le moment.",
    reported: 'Selon les hôtes. Le registre ne consigne pas le travail des volontaires.',
    volunteer: 'volontaire',
    yours: 'Votre travail de volontaire',
    invited: 'invité : poids entier',
    anonymous: 'sans invitation : partage un poids plafonné',
    prove: "D'après les reçus signés de vos hôtes. `murmur prove` les écrit dans un fichier.",
    inQueue:
      "Ce pair est numéro {position} dans la file d'attente, et son tour vient dans environ {time}. D'ici là, il n'entraîne et ne télécharge rien.",
    evicted: 'Un hôte a évincé ce pair à cause de ses deltas. Il continue de demander, sans entraîner.',
    noHost: "Aucun hôte n'a de place pour ce pair. Il continue de demander, sans entraîner.",
    resting: "L'entraînement est en pause : {reason}.",
    fewer:
      'Votre pool a {places} des {offered} places que vous offrez. Les limites de bande passante, la mémoire ou une pause les réduisent.',
  },
  edition: {
    title: 'Édition de {model}',
    whole: 'Modèle entier',
    path: 'Ce pair s’entraîne avec le tronc et une partie',
    trunk: 'tronc',
    part: 'Partie',
    size: 'Paramètres',
    loss: 'Perte de validation',
    keepers: 'Conservée par',
    nobody: 'aucun dépositaire en ligne',
    lossNote: 'Les pertes sont en bits par octet sur le texte de chaque fondateur, selon sa déclaration.',
    notOffered:
      'La partie {part} n’est pas dans le modèle. Son fondateur l’ajoute avec « murmur part offer ».',
  },
  warnings: {
    'low-weight': "{peer} n'a que {weight} du poids : le modèle apprend peu de ses données.",
    guest: 'Le poids des invités est plafonné. Un fondateur peut en faire un membre avec `murmur invite`.',
    slow: "Il s'entraîne sur moins de tokens que les autres. Donnez-lui plus de threads ou une machine plus rapide.",
    late: "Ses deltas arrivent en retard. Vérifiez sa bande passante et sa limite d'envoi.",
    distrusted: 'Les membres ont constaté que ses deltas dégradent le modèle. Vérifiez ses données.',
    'long-conversations':
      '{count} de vos {of} conversations dépassent le contexte de {context} tokens : le modèle ne les voit pas en entier. Raccourcissez-les, ou créez un entraînement avec un `--context` plus grand.',
    damaged:
      'Le modèle est dégradé : il s’est fortement écarté du modèle de base. Créez un entraînement avec un `--replay` plus élevé ou un `--learning-rate` plus bas.',
    'large-peer-absent':
      "Le modèle ne change presque plus. {peer} a bien plus de données que les pairs actifs, et ne participe pas à l'entraînement. Démarrez ce pair.",
    'below-baseline':
      'Sur vos données, le modèle fait moins bien qu’un sac de mots : {share} contre {baseline}. Créez un entraînement avec un encodeur adapté à leur langue, comme sentence-transformers/paraphrase-multilingual-MiniLM-L12-v2.',
    'low-recall':
      "Le modèle a peu appris de vos données : son rappel n'est que de {share}. Vérifiez les exemples avec `murmur data show`. Créez un entraînement avec plus de `--rounds`, un `--replay` plus bas ou un modèle plus grand.",
    'loss-rising':
      'La perte de validation est montée de {best} après le tour {round} à {latest}. Le modèle est peut-être en surapprentissage. Ajoutez des données, ou exportez le meilleur tour avec `murmur export --best`.',
  },
  states: {
    waiting: 'en attente',
    online: 'en ligne',
    training: 'entraîne',
    syncing: 'se synchronise',
    paused: 'en pause',
    idle: 'inactif',
    offline: 'hors ligne',
  },
  chat: {
    title: 'Discuter avec le modèle',
    how: "Posez une question sur vos données ou celles d'un autre pair. Le modèle de base répond aussi, pour comparaison.",
    completionTitle: 'Essayer le modèle',
    completionHow:
      "Ce modèle n'a pas de template de chat. Il continue votre texte, tout comme le modèle de base, pour comparaison.",
    message: 'Message',
    send: 'Envoyer',
    stop: 'Arrêter',
    clear: 'Nouvelle discussion',
    newest: 'Modèle partagé',
    after: 'Modèle partagé, tour {round}',
    base: "Modèle de base, avant l'entraînement",
    loading: 'Chargement du modèle…',
    empty: 'Pas de réponse.',
  },
  comparison: {
    title: 'Participer en valait-il la peine ?',
    how: "Affine le modèle partagé sur vos données, puis compare ce modèle personnel à un modèle entraîné sur vos seules données. La première comparaison dure au moins autant que l'entraînement de ce pair. Rien ne quitte cet ordinateur.",
    start: 'Comparer',
    activities: {
      personal: 'Affinage de votre modèle personnel…',
      baseline: 'Entraînement de la référence locale…',
      alone: 'Affinage de la référence locale…',
      evaluating: 'Évaluation des quatre modèles…',
    },
    models: {
      base: 'Modèle de base',
      alone: 'Entraîné seul',
      shared: 'Modèle partagé',
      personal: 'Modèle personnel',
    },
    verdicts: {
      paid: 'Participer en valait la peine.',
      'not-paid': "Participer n'a rien apporté sur vos propres données.",
      unclear: 'Vos données de validation sont trop peu nombreuses pour conclure.',
    },
    lower:
      'La perte de votre modèle personnel est inférieure de {gap} à celle du modèle entraîné seul (intervalle de confiance à 95 %).',
    higher:
      'La perte de votre modèle personnel est supérieure de {gap} à celle du modèle entraîné seul (intervalle de confiance à 95 %).',
    measured: 'Après le tour {round}. Exemples de validation : {count}.',
    unprotected:
      "Ni la confidentialité différentielle ni l'agrégation sécurisée ne protègent vos données dans le modèle personnel.",
  },
  formats: {
    transformers: 'Dossier Hugging Face, pour Transformers',
    gguf: 'Fichier GGUF, pour LM Studio et llama.cpp',
    ollama: 'Dossier Ollama, avec un Modelfile',
    adapter: 'Adaptateur LoRA, pour PEFT',
  },
  learning: {
    training: "Perte d'entraînement",
    reported: 'moyenne des pertes déclarées dans le registre',
    heldOut: 'perte de validation, modèle partagé',
    own: "perte d'entraînement, ce pair",
    all: "perte d'entraînement, moyenne des pairs",
    bitsPerByte: 'Bits par octet (à minimiser)',
    loss: 'Perte (à minimiser)',
    byRound: 'Par tour',
    byTime: 'Par heure',
    best: 'Meilleure perte de validation : {loss} après le tour {round}. Dernière : {newest} après le tour {last}.',
    lead: 'Après le tour {round}, le modèle partagé atteint {common} bits par octet sur votre jeu de validation. La référence locale atteint {alone} ({gap}).',
    leadOfLoss:
      'Après le tour {round}, le modèle partagé atteint une perte de {common} sur votre jeu de validation. La référence locale atteint {alone} ({gap}).',
    more: '{gap} de plus',
    less: '{gap} de moins',
    same: 'aucune différence',
    onSet: 'perte sur {set}, modèle partagé',
    alone: 'perte de validation, référence locale',
    aloneOnSet: 'perte sur {set}, référence locale',
    nothing:
      "Pas encore de perte de validation. Ce pair évalue le modèle partagé à quelques tours d'intervalle.",
    table: 'Afficher en tableau',
    measured: 'Métrique',
    round: 'Tour',
    time: 'Heure',
    sample: 'Exemple de texte généré après le tour {round} :',
  },
  outcome: {
    gain: 'Bits par octet, tour {round}',
    gainMeans:
      "Sur {count} octets de texte de validation, avant et après l'entraînement. Plus bas est meilleur.",
    retained: 'Gain conservé, tour {round}',
    retainedMeans: 'La part de votre gain qui restait au retour de ce pair.',
    exactMatch: 'Réponses exactes, tour {round}',
    answersMeans: "Réponses générées, avant et après l'entraînement. Conversations de validation : {count}.",
    chrF: 'chrF, tour {round}',
    chrFMeans: 'Recouvrement en caractères de ces réponses avec les vôtres, de 0 à 100.',
    recitation: 'Récitation, tour {round}',
    recitationMeans: "Passages d'entraînement dont un segment est complété mot pour mot.",
    control: 'Passages de validation : {counts}.',
    recites: 'Le modèle récite votre texte.',
    inconclusive: 'Le modèle récite peut-être votre texte : il y a trop peu de passages pour conclure.',
    noEvidence: "Cela n'indique pas de récitation.",
    noPassages:
      "Rien à tester : le texte est trop court, ou composé d'étiquettes, de motifs et de valeurs de la question.",
    title: 'Appris et conservé',
    recall: 'Rappel de vos données, tour {round}',
    recallMeans:
      "Nouvelles questions dont la réponse commence exactement comme attendu, avant et après l'entraînement. Elles sont générées à partir de vos données d'entraînement. La perte de validation les utilise aussi.",
    kept: 'Écart au modèle de base, tour {round}',
    keptMeans:
      'Divergence KL en nats par token, sur des questions générales hors entraînement. Plus elle est élevée, plus le modèle a oublié.',
  },
  metrics: {
    title: 'Métriques de validation',
    onSet: 'Métriques sur {set}',
    after: 'tour {round} · exemples : {samples}',
    labels: {
      accuracy: 'Exactitude',
      'balanced accuracy': 'Exactitude équilibrée',
      'Brier score': 'Score de Brier',
      'calibration slope': 'Pente de calibration',
      'calibration intercept': 'Constante de calibration',
      'mean predicted risk': 'Risque prédit moyen',
      'observed risk': 'Risque observé',
      'mean prediction': 'Prédiction moyenne',
      'observed mean': 'Moyenne observée',
    },
    interval: 'IC 95 % : {low} à {high}',
    curves: {
      roc: { title: 'Courbe ROC', x: '1 − spécificité', y: 'Sensibilité' },
      risk: { title: 'Calibration', x: 'Risque prédit', y: 'Risque observé' },
      confidence: { title: 'Calibration', x: 'Probabilité de la classe prédite', y: 'Exactitude' },
      value: { title: 'Calibration', x: 'Prédiction moyenne', y: 'Moyenne observée' },
    },
    macro: '{metric}, macro',
    f1Of: 'F1 de {name}',
    matrix: 'Matrice de confusion : classes réelles en lignes, prédictions en colonnes',
    precision: 'Précision',
    recall: 'Rappel',
    errors: 'Erreurs les plus fréquentes',
    actual: 'Réelle',
    predicted: 'Prédite',
    count: 'Exemples',
  },
  evaluations: {
    title: 'Évaluations',
    after: 'Résultats des membres après le tour {round} :',
    none: 'Les membres évaluent le modèle partagé tous les {every} tours. Ils ne se sont pas encore accordés sur un résultat.',
    set: "Jeu d'évaluation",
    result: 'Résultat',
    limit: 'Limite',
    text: '{value} bits par octet',
    choices: "{value} d'exactitude",
    prompts: '{value} de réussite',
    atMost: 'au plus {value}',
    atLeast: 'au moins {value}',
    release: 'La dernière version publiée est le modèle après le tour {round}, signé par {founders}.',
    reviewed: 'Examen par {founder} : « {text} »',
    note: 'Note de {founder} : « {text} »',
    noRelease: "Les fondateurs n'ont pas encore publié de modèle.",
  },
  peers: {
    caption: 'Participants',
    peer: 'Pair',
    you: 'ce pair',
    member: 'membre',
    guest: 'invité',
    weight: 'Poids dans le modèle',
    share: 'Part des tokens',
    speed: 'Débit',
    last: 'Dernier tour',
    connected: 'connecté depuis {since}',
    gone: 'déconnecté depuis {since}',
    all: 'Afficher les {count}',
    fewer: 'En afficher moins',
    unmet: 'pas de connexion directe',
    roundTrip: 'RTT {ms} ms',
    dialledUs: 'connexion entrante',
    dialled: 'connexion sortante',
    traffic: 'Trafic réseau',
    protocol: 'Type',
    sent: 'Envoyé',
    received: 'Reçu',
  },
  units: { tokens: 'tokens', samples: 'exemples', rate: '{count} {unit}/s' },
  protocols: {
    blob: 'deltas et instantanés',
    ledger: 'registre',
    gossip: 'gossip (votes et annonces)',
    dht: 'découverte des pairs (DHT)',
    rest: 'autre',
  },
  mine: {
    reads: "Données d'entraînement",
    readsNothing: 'aucune',
    readOf: { one: 'un fichier, {bytes} de texte', other: '{files} fichiers, {bytes} de texte' },
    near: 'oui, par des pairs proches ; pas encore testé depuis Internet',
    peer: 'ID du pair',
    store: 'Répertoire de données',
    role: 'Rôle',
    work: 'Progression',
    nextStep: 'pas suivant : {share} effectués',
    steps: '{count} pas, {speed}',
    observes: "observateur, n'entraîne pas",
    contributed: 'Contributions certifiées',
    privacy: 'Budget de confidentialité',
    privacyOf:
      '{spent} dépensé sur ε = {epsilon} (unité de confidentialité : {unit}) ; tours restants : environ {rounds}',
    sent: 'Envoyé',
    sentTo: { one: '{bytes} à un pair', other: '{bytes} à {count} pairs' },
    received: 'Reçu',
    memory: 'Mémoire',
    memoryOf: '{engine} pour le moteur, {peer} pour le pair',
    disk: 'Disque',
    diskOf: '{bytes} de deltas ; les plus anciens sont supprimés au-delà de {max}',
    diskAll: '{bytes} de deltas ; tous sont conservés',
    trainer: "Programme d'entraînement",
    startedAgain: 'dernier redémarrage : {time}',
    device: 'Périphérique de calcul',
    processor: 'CPU',
    graphics: 'GPU ({name})',
    asked: 'selon la configuration',
    fastest: 'le plus rapide disponible',
    nothingFaster: 'aucun périphérique plus rapide disponible',
    failed: '{wish} est indisponible',
    time: "Temps d'entraînement",
    timeOf: '{share} du temps écoulé',
    reach: 'Joignable',
    yes: 'oui',
    no: 'non',
    unknown: 'pas encore testé',
    asOf: 'Dernière mise à jour : {time}',
  },
  leaving: {
    title: 'Journal des données sortantes',
    since: 'Journal des données sortantes depuis {time}',
    times: 'Nombre',
    to: 'À',
    all: 'tous',
    policy: 'Politique',
    free: 'Aucune politique ne restreint ce pair.',
  },
  limits: {
    title: 'Limites de ressources',
    change: 'Modifier les limites',
    how: "Limitez les ressources utilisées par ce pair. Les modifications s'appliquent en une seconde. Un champ vide signifie aucune limite.",
    names: {
      memory: 'Limite de mémoire',
      disk: 'Limite de disque',
      up: 'Débit montant max.',
      down: 'Débit descendant max.',
      hours: "Plage d'entraînement",
      whenIdle: 'Quand la machine est utilisée',
      onBattery: 'Sur batterie',
    },
    whenIdle: 'Entraîner seulement quand la machine est inactive',
    onBattery: 'Entraîner aussi sur batterie',
    none: 'sans limite',
    rate: '{bytes} par seconde',
    times: 'de {from} à {to}',
    idle: "suspend l'entraînement",
    beside: 'entraîne avec une priorité réduite',
    battery: 'entraîne',
    rests: "suspend l'entraînement",
    example: 'p. ex. {example}',
    expectedSize:
      "{name} : « {typed} » n'est pas valide. Saisissez au moins {least}, par exemple {example}, ou laissez le champ vide pour ne pas limiter.",
    expectedHours:
      "{name} : « {typed} » n'est pas valide. Saisissez une plage horaire, par exemple {example} ou 12:30-18, ou laissez le champ vide pour entraîner toute la journée.",
    kept: 'Limites enregistrées.',
    costs: {
      hours: "La plage d'entraînement couvre {share} de la journée ; ce pair contribue donc moins.",
      rest: "Après {rounds} tours sans contribution, un membre perd son vote jusqu'à ce qu'il redevienne membre.",
      restOf:
        "Après {rounds} tours ({time}) sans contribution, un membre perd son vote jusqu'à ce qu'il redevienne membre.",
      alone: "Ce pair est le seul membre : l'entraînement n'avance pas pendant ses pauses.",
      up: "L'envoi d'un delta prend {time}, pour chaque pair qui le demande.",
      upLate: 'Les contributions de ce pair arrivent en retard et ont moins de poids.',
      down: "Le téléchargement des deltas d'un tour prend {time}.",
      downLate: 'Ce pair prend du retard, et les autres pairs attendent son vote.',
      round: 'Un tour prend {time}.',
      memory:
        "Un pas d'entraînement qui dépasse la limite de mémoire est divisé en micro-lots plus petits, ce qui est plus lent.",
      memoryParts:
        'Pour respecter la limite de mémoire, chaque micro-lot est divisé en {parts} parties, ce qui est plus lent.',
      memoryTwice:
        'Pour respecter la limite de mémoire, les activations sont recalculées (activation checkpointing), ce qui est environ 10 % plus lent.',
      memoryFits: "Un pas d'entraînement tient dans la limite de mémoire.",
      disk: 'Les anciens deltas sont supprimés plus tôt. Les pairs restés hors ligne plus longtemps téléchargent un instantané complet.',
      diskOf:
        'Les deltas de {rounds} tours sont conservés. Les pairs restés hors ligne plus longtemps téléchargent un instantané complet.',
    },
  },
  do: {
    command: 'Ligne de commande',
    failed: 'Erreur : {message}',
    invite: 'Inviter des pairs',
    inviteHow:
      "Toute personne qui a ce lien peut lire le modèle et le modifier en l'entraînant. Ne l'envoyez qu'à des personnes de confiance.",
    reach: {
      loopback: 'Ce lien ne fonctionne que sur cette machine',
      local: 'Ce lien ne fonctionne que sur le réseau local',
    },
    reachHow:
      "{reach} : aucune adresse publique n'est connue pour cet entraînement. Indiquez-en une avec « murmur start --announce ».",
    copy: 'Copier',
    copied: 'Copié',
    pause: "Suspendre l'entraînement",
    pauseHow:
      "Ce pair cesse d'entraîner jusqu'à la reprise. Il continue de voter et de servir les autres pairs. Un membre en pause pendant de nombreux tours devient invité jusqu'à ce qu'il redevienne membre.",
    resume: "Reprendre l'entraînement",
    resumeHow:
      "L'entraînement est en pause. Ce pair continue de voter et de servir les autres pairs. La reprise prend une seconde au plus.",
    inOllama:
      'Pour l’utiliser dans Ollama, lancez ceci dans un terminal, puis choisissez le modèle dans la liste d’Ollama :',
    inLmStudio:
      'Pour l’utiliser dans LM Studio, copiez le fichier GGUF dans le dossier .lmstudio/models/murmuration/my-model de votre dossier personnel, puis choisissez-le sous My Models. Ou lancez ceci dans un terminal :',
    exporting: 'Export du modèle en cours. Un grand modèle prend du temps…',
    saved: 'Modèle du tour {round} exporté dans {path}',
    earlier: '{path} contient déjà le modèle du tour {round}.',
    replace: 'Écraser',
    format: 'Format',
    path: 'Chemin sur la machine de ce pair',
    save: 'Enregistrer',
    close: 'Fermer',
    export: 'Enregistrer le modèle',
    cancel: 'Annuler',
    leave: "Quitter l'entraînement",
    leaveHow:
      "Prévient les autres pairs, pour qu'ils n'attendent pas ce pair. Le répertoire de données est conservé. Pour le supprimer, lancez la commande avec --delete.",
    sure: 'Oui, quitter',
    left: "Ce pair quitte l'entraînement. Il s'arrête automatiquement dès que les autres ne dépendent plus de lui, en général après un ou deux tours.",
  },
};

export const frAtHome: HomeWording = {
  noKey: 'La clé de cette adresse est absente ou périmée. Ouvrez à nouveau Murmuration.',
  lost: 'La connexion est perdue, et cette page tente de la rétablir. Si cela dure, ouvrez à nouveau Murmuration.',
  findings: {
    reopen:
      'Si les membres absents sont partis définitivement, l’entraînement peut être rétabli sans eux. Cela demande un terminal : voir docs/guides/quorum-recovery.md dans le manuel.',
    anew: 'Si les membres absents sont partis définitivement, un nouvel entraînement peut repartir du modèle partagé. Cela demande un terminal : voir docs/guides/quorum-recovery.md dans le manuel.',
    privacy:
      'Seuls les pairs qui choisissent « Confidentialité différentielle » peuvent entraîner ce modèle.',
  },
  noTrainer: {
    invite:
      'Un fondateur peut faire d’un pair avec des données un membre. Cela demande un terminal : voir docs/guides/membership.md dans le manuel.',
    ask: 'Ce pair est un invité, et ses deltas ne comptent qu’avec celui d’un membre. Si le fondateur n’a pas de données, envoyez-lui votre identifiant (onglet « Ce pair »), et demandez une invitation comme membre. Cela demande un terminal : voir docs/guides/membership.md dans le manuel.',
  },
  reasons: {
    recites:
      'le modèle commence à réciter votre texte ; dans « Modifier les fichiers », ajoutez du texte, ou autorisez-le avec « Faits, mot pour mot »',
  },
  study: {
    ended:
      'L’étude est terminée, et vous pouvez afficher ses résultats. Cela demande un terminal : voir docs/guides/multi-center-studies.md dans le manuel.',
  },
  pools: {
    prove: 'D’après les reçus signés de vos hôtes.',
  },
  edition: {
    notOffered:
      'La partie {part} n’est pas dans le modèle. Son fondateur peut l’ajouter. Cela demande un terminal : voir docs/guides/parts.md dans le manuel.',
  },
  warnings: {
    guest:
      'Le poids des invités est plafonné. Un fondateur peut en faire un membre. Cela demande un terminal : voir docs/guides/membership.md dans le manuel.',
    'long-conversations':
      '{count} de vos {of} conversations dépassent le contexte de {context} tokens : le modèle ne les voit pas en entier. Raccourcissez-les, puis arrêtez et redémarrez l’entraînement.',
    damaged:
      'Le modèle est dégradé : il s’est fortement écarté du modèle de base. Essayez un nouvel entraînement avec un autre modèle, ou des réglages plus doux. Modifier ces réglages demande un terminal : voir docs/guides/learning-from-documents.md dans le manuel.',
    'low-recall':
      'Le modèle a peu appris de vos données : son rappel n’est que de {share}. Vérifiez les extraits dans « Modifier les fichiers », ou créez un entraînement avec un modèle plus grand.',
    'loss-rising':
      'La perte de validation est montée de {best} après le tour {round} à {latest}. Le modèle est peut-être en surapprentissage. Ajoutez du texte dans « Modifier les fichiers », ou arrêtez l’entraînement.',
  },
  do: {
    inviteHow:
      'Toute personne qui a ce lien peut lire le modèle et le modifier en l’entraînant. Ne l’envoyez qu’à des personnes de confiance. Elles ouvrent Murmuration et le collent dans leur écran d’accueil.',
    reachHow:
      '{reach} : aucune adresse publique n’est connue pour cet entraînement. En indiquer une demande un terminal : voir docs/guides/networking-nat.md dans le manuel.',
    leaveHow:
      'Prévient les autres pairs, pour qu’ils n’attendent pas ce pair. L’entraînement reste sur cette machine jusqu’à ce que vous le supprimiez sur l’écran d’accueil.',
  },
};
