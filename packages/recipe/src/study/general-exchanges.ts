/**
 * Model-written prompts with the beginnings of answers, on which a fine-tuned model is compared with its base model. They
 * are only inputs: the targets are the base model's own predictions. The benchmark `knowledge` asks none of them.
 */
const lines = String.raw`
What is the capital of Ghana? | The capital of Ghana is Accra, on the Atlantic coast.
Which river flows through Budapest? | The Danube flows through Budapest, separating Buda from Pest.
Where is the Atacama Desert? | The Atacama Desert is located in northern Chile.
How many countries border Portugal? | Portugal shares a land border with one country, Spain.
Is Bolivia landlocked? | Yes, Bolivia is a landlocked country in South America.
What currency does Poland use? | Poland uses the zloty as its official currency.
Which lake is the deepest? | The deepest lake in the world is Lake Baikal.
Where is Angkor Wat? | Angkor Wat is located near Siem Reap in Cambodia.
What language is spoken in Angola? | The official language spoken in Angola is Portuguese.
Which mountains separate France and Spain? | The Pyrenees form the border between France and Spain.
what's the biggest city in new zealand | The biggest city in New Zealand is Auckland.
Why is the Dead Sea salty? | The Dead Sea is salty because it has no outlet, and evaporation leaves minerals behind.
In which country is Timbuktu? | Timbuktu is located in Mali, in West Africa.
How tall is Kilimanjaro? | Mount Kilimanjaro stands about 5,895 meters above sea level.
What strait divides Istanbul? | Istanbul is divided by the Bosphorus, a narrow natural strait.
Which US state is the smallest? | The smallest US state by area is Rhode Island.
What is on the flag of Lebanon? | The flag of Lebanon features a green cedar tree.
Does the equator cross Kenya? | Yes, the equator passes through the middle of Kenya.
Which ocean surrounds the Maldives? | The Maldives are surrounded by the Indian Ocean.
What was Thailand once called? | Thailand was once known as the Kingdom of Siam.
Where do the Sami live? | The Sami live in northern Norway, Sweden, Finland, and Russia.
How many provinces does Canada have? | Canada has ten provinces, along with three territories.
Tallinn is the capital of which country? | Tallinn is the capital of Estonia, a Baltic country.
What is a fjord? | A fjord is a long, narrow sea inlet carved by glaciers.
Which island is Palermo on? | Palermo is on the northern coast of Sicily.
When was Magna Carta sealed? | Magna Carta was sealed by King John in 1215.
Who founded the Mongol Empire? | The Mongol Empire was founded by Genghis Khan in 1206.
What destroyed Pompeii? | Pompeii was destroyed by the eruption of Vesuvius in 79 AD.
Where was Napoleon born? | Napoleon was born in Ajaccio, on the island of Corsica.
When did the Suez Canal open? | The Suez Canal opened on November 17, 1869.
Which civilization built Tenochtitlan? | Tenochtitlan was built by the Aztecs around 1325.
Who was the first Roman emperor? | The first Roman emperor was Augustus, also known as Octavian.
How many wives did Henry VIII have? | Henry VIII had six wives during his reign.
What year did India become independent? | India became independent from British rule in 1947.
Did Vikings reach America? | Yes, Vikings reached Newfoundland around the year 1000.
Why did castles have moats? | Castles had moats to keep attackers away from their walls.
Who sold Alaska to the US? | Russia sold Alaska to the United States in 1867.
What was cuneiform? | Cuneiform was a writing system developed in ancient Mesopotamia.
When did Constantinople fall? | Constantinople fell to the Ottoman Empire in 1453.
Who won the Battle of Hastings? | William, Duke of Normandy, won the Battle of Hastings.
Which ship carried Darwin? | Charles Darwin sailed around the world aboard HMS Beagle.
What was China's last dynasty? | China's last imperial dynasty was the Qing dynasty.
When was the UN founded? | The United Nations was founded on October 24, 1945.
Where did the Great Fire of London start? | The Great Fire started in a bakery on Pudding Lane.
How long did Queen Victoria reign? | Queen Victoria reigned for 63 years, from 1837 to 1901.
Who led the Haitian Revolution? | The Haitian Revolution was led chiefly by Toussaint Louverture.
What did Prohibition ban? | Prohibition banned the manufacture and sale of alcoholic drinks.
Which city did Hannibal fight for? | Hannibal fought for Carthage in the Second Punic War.
When did Sputnik launch? | Sputnik 1 was launched on October 4, 1957.
Whose tomb did Howard Carter find? | Howard Carter found the tomb of Tutankhamun in 1922.
Who was Ada Lovelace? | Ada Lovelace was an English mathematician and computing pioneer.
Who first reached the South Pole? | Roald Amundsen's team first reached the South Pole in 1911.
Where was Marie Curie born? | Marie Curie was born in Warsaw, Poland, in 1867.
What was Gandhi's profession? | Gandhi was a lawyer before becoming a political leader.
Who invented dynamite? | Dynamite was invented by the Swedish chemist Alfred Nobel.
Who tutored Alexander the Great? | Alexander the Great was tutored by the philosopher Aristotle.
What is Jane Goodall known for? | Jane Goodall is known for studying wild chimpanzees in Tanzania.
Who developed the smallpox vaccine? | Edward Jenner developed the smallpox vaccine in 1796.
When was Nelson Mandela born? | Nelson Mandela was born on July 18, 1918.
Who was the first woman in space? | The first woman in space was Valentina Tereshkova.
What instrument did Miles Davis play? | Miles Davis played the trumpet and led many jazz bands.
Was Benjamin Franklin a US president? | No, Benjamin Franklin was never president of the United States.
Who created the periodic table? | The periodic table was created by Dmitri Mendeleev.
What nationality was Frida Kahlo? | Frida Kahlo was Mexican and is famous for her self-portraits.
Who was John Lennon's second wife? | John Lennon's second wife was the artist Yoko Ono.
Where did Einstein work in 1905? | In 1905, Einstein worked at the patent office in Bern.
How old was Mozart when he died? | Mozart was 35 years old when he died.
Who founded IKEA? | IKEA was founded by Ingvar Kamprad in 1943.
Which plants did Mendel study? | Gregor Mendel studied pea plants to understand inheritance.
Who is Malala Yousafzai? | Malala Yousafzai is a Pakistani activist for girls' education.
Where did Isaac Newton study? | Isaac Newton studied at Trinity College in Cambridge.
Who succeeded Lincoln? | Abraham Lincoln was succeeded by Andrew Johnson in 1865.
Why is Ibn Battuta famous? | Ibn Battuta is famous for his travels across Africa and Asia.
What was Mark Twain's real name? | Mark Twain's real name was Samuel Langhorne Clemens.
Who discovered X-rays? | X-rays were discovered by Wilhelm Röntgen in 1895.
What is the symbol for potassium? | The chemical symbol for potassium is K, from kalium.
Which planet does Titan orbit? | Titan orbits Saturn and is its largest moon.
Why does ice float? | Ice floats because it is less dense than liquid water.
Can sound travel in a vacuum? | No, sound needs a medium to travel through.
How many protons does carbon have? | A carbon atom has six protons in its nucleus.
What does a barometer measure? | A barometer measures atmospheric pressure, which helps predict weather.
What is bronze made of? | Bronze is an alloy made mainly of copper and tin.
Which gas is most abundant in air? | The most abundant gas in air is nitrogen.
What is the unit of resistance? | The unit of electrical resistance is the ohm.
Where is the ozone layer? | The ozone layer is located in the lower stratosphere.
When will Halley's Comet return? | Halley's Comet is expected to return in 2061.
Is vinegar acidic? | Yes, vinegar is acidic because it contains acetic acid.
What is dry ice? | Dry ice is the solid form of carbon dioxide.
How old is the universe? | The universe is approximately 13.8 billion years old.
Which mineral is the softest? | Talc is the softest mineral on the Mohs scale.
What do ribosomes do? | Ribosomes build proteins by linking amino acids together.
Why does iron rust? | Iron rusts because it reacts with oxygen and moisture.
How fast is sound? | Sound travels at about 343 meters per second in air.
Do neutrons have a charge? | No, neutrons have no net electric charge at all.
What kind of rock is marble? | Marble is a metamorphic rock formed from limestone.
Which planet spins on its side? | Uranus spins on its side, tilted about 98 degrees.
What color does sodium burn? | Sodium burns with a bright, intense yellow flame.
How cold is absolute zero? | Absolute zero is -273.15 degrees Celsius, or 0 kelvin.
Are mushrooms plants? | No, mushrooms are fungi, which form a separate kingdom.
What causes thunder? | Thunder is caused by air expanding rapidly when lightning heats it.
How many hearts does an octopus have? | An octopus has three hearts, two serving its gills.
What do koalas eat? | Koalas feed almost entirely on the leaves of eucalyptus trees.
Where do lemurs live? | Lemurs live in the forests of the island of Madagascar.
Why are flamingos pink? | Flamingos are pink because of carotenoid pigments in their food.
What is a baby swan called? | A baby swan is known as a cygnet.
Do sharks have bones? | No, sharks have skeletons made of flexible cartilage.
Which mammals lay eggs? | The mammals that lay eggs are platypuses and echidnas.
When do owls hunt? | Most owls hunt at night or around dusk.
What is a group of crows called? | A group of crows is called a murder.
How do bats navigate? | Many bats navigate using echolocation, listening for reflected sounds.
Can emus fly? | No, emus cannot fly, but they are fast runners.
What is in a camel's hump? | A camel's hump contains fat, which stores energy.
Which bird migrates farthest? | The Arctic tern has the longest migration of any bird.
How many legs does a crab have? | A crab has ten legs, including its two claws.
What do beavers build? | Beavers build dams and lodges from branches and mud.
Is a newt a reptile? | No, a newt is an amphibian in the salamander family.
Where do salmon spawn? | Salmon spawn in freshwater streams, usually where they hatched.
What color are American robin eggs? | American robin eggs are a light shade of blue.
Why do dogs pant? | Dogs pant to cool themselves down through evaporation.
What animal does cashmere come from? | Cashmere comes from the soft undercoat of goats.
How long are elephants pregnant? | Elephants are pregnant for approximately 22 months before giving birth.
What's a female fox called? | A female fox is commonly called a vixen.
Which fish is the biggest? | The biggest fish in the world is the whale shark.
How do crickets chirp? | Crickets chirp by rubbing their front wings together.
What kind of animal is a gecko? | A gecko is a small lizard found in warm climates.
Which organ makes insulin? | Insulin is made by beta cells in the pancreas.
Where is the cochlea? | The cochlea is located in the inner ear.
How many ribs do we have? | Most people have 24 ribs, arranged in 12 pairs.
What are fingernails made of? | Fingernails are made of a tough protein called keratin.
Why do we shiver? | We shiver because rapid muscle contractions generate heat.
What is the kneecap called? | The medical name for the kneecap is the patella.
Can the liver regrow? | Yes, the liver can regrow after part is removed.
What do platelets do? | Platelets help the blood clot to stop bleeding.
When do babies start teething? | Babies usually start teething at around six months old.
What causes scurvy? | Scurvy is caused by a lack of vitamin C.
Which artery is largest? | The largest artery in the body is the aorta.
Do antibiotics kill viruses? | No, antibiotics work against bacteria and do not kill viruses.
What connects muscle to bone? | Muscles are connected to bones by cords called tendons.
What is a normal resting pulse? | A normal adult resting pulse is 60 to 100 beats per minute.
What gives skin its color? | Skin gets its color mainly from the pigment melanin.
What is tofu made from? | Tofu is made from soybeans, by curdling soy milk.
Where does paella come from? | Paella comes from the Valencia region of Spain.
Which herb goes in pesto? | The main herb in traditional pesto is basil.
Why does dough rise? | Dough rises because yeast releases bubbles of carbon dioxide.
Is a peanut a nut? | No, a peanut is botanically a legume, like lentils.
What are prunes? | Prunes are dried plums with a sweet, rich flavor.
Which flower gives saffron? | Saffron comes from the stigmas of the saffron crocus.
What makes chilies hot? | Chilies are hot because of a compound called capsaicin.
How many teaspoons are in a tablespoon? | There are three teaspoons in one standard tablespoon.
Which country grows the most coffee? | Brazil grows more coffee than any other country.
What's in hummus? | Hummus contains chickpeas, tahini, lemon juice, and garlic.
Does rice contain gluten? | No, plain rice is naturally free of gluten.
Which nut is in marzipan? | Marzipan is made from ground almonds and sugar.
How is gazpacho served? | Gazpacho is served cold, often with chopped vegetables.
What does fennel taste like? | Fennel has a mild, sweet flavor similar to licorice.
Which cheese is used in tiramisu? | Tiramisu is made with mascarpone, a soft cream cheese.
What is ghee? | Ghee is clarified butter widely used in Indian cooking.
When is brunch eaten? | Brunch is usually eaten in the late morning.
What vegetable is sauerkraut? | Sauerkraut is made from finely shredded, fermented cabbage.
Who is a sommelier? | A sommelier is a trained wine expert in a restaurant.
How many players are on a volleyball team? | An indoor volleyball team has six players on court.
Which sport uses a shuttlecock? | A shuttlecock is used in the sport of badminton.
Who won the first World Cup? | Uruguay won the first FIFA World Cup in 1930.
Where were the 1992 Summer Olympics? | The 1992 Summer Olympics were held in Barcelona.
How long is a marathon? | A marathon is 42.195 kilometers, or about 26.2 miles.
What is a birdie in golf? | A birdie is a score of one stroke under par.
How does a bishop move? | In chess, a bishop moves diagonally across any number of empty squares.
Who invented basketball? | Basketball was invented by James Naismith in 1891.
What surface is Roland Garros played on? | Roland Garros is played on red clay courts.
When is the Tour de France held? | The Tour de France is usually held in July.
Is judo an Olympic sport? | Yes, judo first appeared at the Olympics in 1964.
Where is Usain Bolt from? | Usain Bolt is from Jamaica, in the Caribbean.
What events make up a triathlon? | A triathlon consists of swimming, cycling, and running.
Which teams play for the Ashes? | England and Australia play for the Ashes in cricket.
How many cards are in a deck? | A standard deck has 52 cards, excluding jokers.
Who wrote Frankenstein? | Frankenstein was written by Mary Shelley and published in 1818.
Who painted The Scream? | The Scream was painted by the Norwegian artist Edvard Munch.
How many strings does a cello have? | A cello has four strings, tuned in fifths.
Where is the Prado? | The Prado Museum is located in Madrid, Spain.
Who directed Spirited Away? | Spirited Away was directed by Hayao Miyazaki of Studio Ghibli.
When was The Hobbit published? | The Hobbit was first published in September 1937.
What is a fresco? | A fresco is a painting made on wet plaster.
Who composed Carmen? | The opera Carmen was composed by Georges Bizet.
Which country is ABBA from? | ABBA is from Sweden and was formed in Stockholm.
How many lines are in a sonnet? | A sonnet has fourteen lines, usually with a fixed rhyme scheme.
Is the oboe a brass instrument? | No, the oboe is a woodwind with a double reed.
What is Captain Nemo's submarine called? | Captain Nemo's submarine is called the Nautilus in Verne's novel.
Who designed the Sagrada Familia? | The Sagrada Familia was designed mainly by Antoni Gaudí.
Which movement did Dali belong to? | Salvador Dalí belonged to the Surrealist art movement.
Where is Ulysses set? | James Joyce's Ulysses is set in Dublin in 1904.
Who is the Greek goddess of wisdom? | The Greek goddess of wisdom is Athena, daughter of Zeus.
What is the name of Harry Potter's owl? | Harry Potter's pet snowy owl is named Hedwig.
What is Paddington's favorite food? | Paddington Bear's favorite food is marmalade, especially in sandwiches.
Who sculpted The Thinker? | The Thinker was sculpted by the French artist Auguste Rodin.
Who plays Neo in The Matrix? | Neo is played by Keanu Reeves in The Matrix.
What does USB stand for? | USB stands for Universal Serial Bus, a connection standard.
Who created Linux? | Linux was created by Linus Torvalds in 1991.
How many bits are in a byte? | There are eight bits in a single byte.
When did Wikipedia launch? | Wikipedia was launched on January 15, 2001, in English.
Which port does HTTPS use? | HTTPS uses port 443 by default for secure connections.
Is RAM permanent storage? | No, RAM loses its contents when the power is off.
What does a router do? | A router forwards data packets between computer networks.
Where is Nokia based? | Nokia is headquartered in Espoo, Finland, near Helsinki.
Which company makes the PlayStation? | The PlayStation is made by Sony Interactive Entertainment.
What are microchips made of? | Microchips are made mainly of silicon, a semiconductor.
Why do laptops have fans? | Laptops have fans to keep their components from overheating.
What is a pixel? | A pixel is the smallest element of a digital image.
What's the shortcut for undo? | The shortcut for undo is Ctrl+Z, or Command+Z on Mac.
Does Bluetooth need internet? | No, Bluetooth connects devices directly using radio waves.
What is the dialing code for the UK? | The international dialing code for the UK is +44.
What does frugal mean? | Frugal means careful about spending money or using resources.
What is the plural of crisis? | The plural of the word "crisis" is "crises".
What is the opposite of scarce? | The opposite of "scarce" is "abundant" or "plentiful".
Which language gave us the word robot? | The word "robot" comes from the Czech language.
Is gently an adverb? | Yes, "gently" is an adverb describing how something is done.
What's the past tense of seek? | The past tense of the verb "seek" is "sought".
What is the last Greek letter? | The last letter of the Greek alphabet is omega.
How many syllables are in calendar? | There are three syllables in the word "calendar".
What does break a leg mean? | "Break a leg" is a way of wishing performers good luck.
What do you call a mapmaker? | A person who makes maps is called a cartographer.
What rhymes with bright? | Words that rhyme with "bright" include "night" and "kite".
How long is a fortnight? | A fortnight is a period of two weeks.
Which letter is silent in knee? | The letter "k" is silent in the word "knee".
What is another word for brave? | Another word for "brave" is "courageous" or "valiant".
What is an oxymoron? | An oxymoron combines contradictory terms, such as "deafening silence".
What is pencil lead made of? | Pencil lead is made of graphite mixed with clay.
What shape is a stop sign? | A stop sign is an octagon, with eight sides.
What is a colander for? | A colander is used to drain foods such as pasta.
What color is an eggplant? | An eggplant is usually a dark, glossy purple.
Where is a car's spare tire kept? | A spare tire is usually kept under the trunk floor.
Who fits horseshoes? | Horseshoes are fitted by a specialist called a farrier.
Is aluminum foil magnetic? | No, aluminum foil does not stick to ordinary magnets.
When is Earth Day? | Earth Day is celebrated every year on April 22.
What day is US Thanksgiving? | Thanksgiving is celebrated on the fourth Thursday of November.
How big is A4 paper? | A sheet of A4 measures 210 by 297 millimeters.
Which plant does linen come from? | Linen comes from the fibers of the flax plant.
Why do mirrors fog up? | Mirrors fog up when water vapor condenses on their cool surface.
What voltage is an AA battery? | A standard alkaline AA battery supplies 1.5 volts.
Where do you wear a thimble? | You wear a thimble on your fingertip while sewing.
How much does a liter of water weigh? | A liter of water weighs about one kilogram.
Which way do I tighten a screw? | You tighten most screws by turning them clockwise.
What color are flight recorders? | Flight recorders are bright orange so they are easy to find.
Does cork sink? | No, cork floats because its cells are filled with air.
What does velvet feel like? | Velvet feels soft and smooth, with a dense pile.
Where is the attic in a house? | The attic is the space directly below the roof.
Who can cut me a new key? | A locksmith can cut a new key for you.
When do daffodils bloom? | Daffodils typically bloom in early to middle spring.
What holds bricks together? | Bricks are held together by a paste called mortar.
Which tree produces acorns? | Acorns are produced by oak trees and contain their seeds.
What time is 18:30? | The time 18:30 is 6:30 in the evening.
How many legs does a tripod have? | A tripod has three legs, which keep it stable.
What is denim made from? | Denim is made from cotton woven in a twill pattern.
Why do tires have treads? | Tires have treads to channel water away and improve grip.
What gas fills party balloons? | Floating party balloons are usually filled with helium.
What is a ship's kitchen called? | The kitchen on a ship is called the galley.
Where should I store potatoes? | You should store potatoes in a cool, dark, ventilated place.
What color is cinnamon? | Cinnamon is a warm shade of reddish brown.
How often should I replace a toothbrush? | You should replace your toothbrush every three to four months.
Which side do the Irish drive on? | In Ireland, people drive on the left side.
How much is a dime worth? | A dime is worth ten cents in the United States.
What are flowerpots made of? | Flowerpots are commonly made of terracotta, ceramic, or plastic.
Who leads an orchestra? | An orchestra is led by a conductor, who sets the tempo.
Can you freeze bread? | Yes, you can freeze bread for about three months.
What does a spirit level show? | A spirit level shows whether a surface is horizontal or vertical.
What is my aunt's son to me? | Your aunt's son is your first cousin.
Volcanoes: what is magma? | Magma is molten rock beneath the Earth's surface.
Music: what does adagio mean? | Adagio means that the music should be played slowly.
Finance: what is a dividend? | A dividend is a share of profits paid to shareholders.
Gardening: what is mulch? | Mulch is material spread over soil to retain moisture.
Sailing: which side is starboard? | Starboard is the right side when facing forward.
Law: who is the plaintiff? | The plaintiff is the party who brings a lawsuit.
Mars: how many moons does it have? | Mars has two small moons, Phobos and Deimos.
Petra: where is it? | Petra is an ancient city in southern Jordan.
Dracula: who wrote it? | Dracula was written by the Irish author Bram Stoker.
Concorde: when was it retired? | Concorde was retired from commercial service in 2003.
Weather: what are cirrus clouds made of? | Cirrus clouds are made of tiny ice crystals.
Tea: does rooibos have caffeine? | No, rooibos is a naturally caffeine-free herbal tea.
mongolia capital | The capital of Mongolia is Ulaanbaatar, its largest city.
ethanol boiling point | The boiling point of ethanol is about 78 degrees Celsius.
things fall apart author | The author of Things Fall Apart is Chinua Achebe.
hamster lifespan | Hamsters typically live for two to three years.
chernobyl disaster date | The Chernobyl disaster occurred on April 26, 1986.
methane formula | The chemical formula for methane is CH4.
vietnam currency | The official currency of Vietnam is the dong.
ephemeral meaning | Ephemeral means lasting for only a very short time.
What is 17 + 26? | The sum of 17 and 26 is 43.
What is 9 times 8? | 9 times 8 is equal to 72.
Subtract 38 from 91. | Subtracting 38 from 91 gives you 53.
132 / 11 | 132 divided by 11 is equal to 12.
What is 15% of 200? | 15% of 200 is 30, since 0.15 x 200 = 30.
Square root of 169? | The square root of 169 is 13.
Is 51 prime? | No, 51 is not prime, because it equals 3 x 17.
Solve 2x + 3 = 17. | Subtracting 3 gives 2x = 14, so x = 7.
Continue: 3, 6, 12, 24 | The next number is 48, since each term doubles.
Which is larger, 0.7 or 0.65? | 0.7 is larger than 0.65 by 0.05.
Simplify 18/24. | The fraction 18/24 simplifies to 3/4.
Round 6.478 to one decimal. | 6.478 rounded to one decimal place is 6.5.
I have 14 pears and eat 3. How many remain? | You have 14 - 3 = 11 pears remaining.
Average of 4, 8 and 15? | The average of 4, 8, and 15 is 9.
What is 4 cubed? | 4 cubed is 4 x 4 x 4 = 64.
Find the area of a 6 by 7 rectangle. | The area of the rectangle is 42 square units.
Convert 3.5 km to meters. | 3.5 kilometers is equal to 3,500 meters.
Write 13 in binary. | The number 13 is written as 1101 in binary.
What number is XLV? | The Roman numeral XLV represents the number 45.
All pines are trees. Must all trees be pines? | No, that does not follow; birches are trees too.
A is taller than B, and B than C. Who is shortest? | C is the shortest of the three.
How far do I go in 3 hours at 50 mph? | You travel 50 x 3 = 150 miles.
What is half of 86? | Half of 86 is equal to 43.
Chance of two heads in two coin flips? | The probability of two heads is 1/4, or 25%.
Differentiate x^3. | The derivative of x^3 with respect to x is 3x^2.
Is 347 odd or even? | 347 is odd because it is not divisible by 2.
What time is 45 minutes after 2:30? | The time 45 minutes after 2:30 is 3:15.
Add 1/2 and 1/3. | The sum of 1/2 and 1/3 is 5/6.
GCD of 20 and 35? | The greatest common divisor of 20 and 35 is 5.
Calculate -6 times -9. | The product of -6 and -9 is 54.
Pens cost $3 each. How much are seven? | Seven pens cost 7 x $3 = $21.
Sort 19, 4, 11. | In ascending order, the numbers are 4, 11, 19.
Odd one out: oak, elm, trout, ash. | Trout is the odd one out because the others are trees.
What is 5 factorial? | 5 factorial is 5 x 4 x 3 x 2 x 1 = 120.
Evaluate 2 + 6 * 4. | Multiplication comes first, so 2 + 24 = 26.
What is true AND false? | The result is false, because AND requires both to be true.
Remainder of 29 divided by 6? | The remainder of 29 divided by 6 is 5.
A triangle has angles of 50 and 60. Find the third. | The third angle is 180 - 110 = 70 degrees.
I pass the runner in second. What place am I in? | You are now in second place in the race.
I was born in 1988. What age did I turn in 2020? | You turned 32 years old in 2020.
Reverse a string in Python. | You can reverse a string using slicing:\n~~~python\ns[::-1]\n~~~
Write a Python function to test evenness. | ~~~python\ndef is_even(n):\n    return n % 2 == 0\n~~~
Read a text file in Python. | ~~~python\nwith open("notes.txt") as f:\n    text = f.read()\n~~~
Show a list comprehension. | Here is one that builds squares:\n~~~python\n[x * x for x in range(10)]\n~~~
What is a tuple? | A tuple is an ordered, immutable collection of values.
Remove duplicates from a Python list. | This keeps the original order:\n~~~python\nlist(dict.fromkeys(items))\n~~~
python swap two variables | You can swap them with unpacking:\n~~~python\na, b = b, a\n~~~
What causes a KeyError? | A KeyError occurs when you access a missing dictionary key.
Write recursive factorial in Python. | ~~~python\ndef factorial(n):\n    return 1 if n < 2 else n * factorial(n - 1)\n~~~
Load a CSV with pandas. | ~~~python\nimport pandas as pd\ndf = pd.read_csv("data.csv")\n~~~
Roll a die in Python. | ~~~python\nimport random\nroll = random.randint(1, 6)\n~~~
Fix this Python: if x = 3: | Use a double equals sign for comparison:\n~~~python\nif x == 3:\n~~~
Write a Python Point class. | ~~~python\nclass Point:\n    def __init__(self, x, y):\n        self.x = x\n        self.y = y\n~~~
Catch division by zero in Python. | ~~~python\ntry:\n    r = a / b\nexcept ZeroDivisionError:\n    r = None\n~~~
What does yield do in Python? | The yield keyword produces a value and pauses a generator.
Pause Python for two seconds. | ~~~python\nimport time\ntime.sleep(2)\n~~~
Double each array item in JS. | ~~~javascript\nconst doubled = numbers.map(n => n * 2);\n~~~
Parse JSON in JavaScript. | Use the JSON.parse method:\n~~~javascript\nconst data = JSON.parse(text);\n~~~
let vs const? | Variables declared with let can be reassigned, while const variables cannot.
Add a click handler in JS. | ~~~javascript\nbutton.addEventListener("click", () => alert("Clicked"));\n~~~
What is a JS promise? | A promise represents the eventual result of an asynchronous operation.
Get the current year in JS. | ~~~javascript\nconst year = new Date().getFullYear();\n~~~
Keep only positive numbers in JS. | ~~~javascript\nconst positive = values.filter(v => v > 0);\n~~~
What is typeof null? | In JavaScript, typeof null returns the string "object".
Merge two JS objects. | Use the spread syntax:\n~~~javascript\nconst merged = { ...a, ...b };\n~~~
Find a DOM element by id. | ~~~javascript\nconst menu = document.getElementById("menu");\n~~~
Count the orders in SQL. | ~~~sql\nSELECT COUNT(*) FROM orders;\n~~~
SQL for the five cheapest products | ~~~sql\nSELECT name FROM products ORDER BY price LIMIT 5;\n~~~
What is a primary key? | A primary key uniquely identifies each row in a table.
Create a SQL table of books. | ~~~sql\nCREATE TABLE books (id INT PRIMARY KEY, title TEXT);\n~~~
Insert a city in SQL. | ~~~sql\nINSERT INTO cities (name) VALUES ('Oslo');\n~~~
Query average salary by department. | ~~~sql\nSELECT dept, AVG(salary) FROM staff GROUP BY dept;\n~~~
What does INNER JOIN do? | An INNER JOIN returns rows that match in both tables.
Mark task 4 done in SQL. | ~~~sql\nUPDATE tasks SET done = TRUE WHERE id = 4;\n~~~
Find missing emails in SQL. | ~~~sql\nSELECT id FROM contacts WHERE email IS NULL;\n~~~
Count a file's lines in bash. | Use the wc command:\n~~~bash\nwc -l file.txt\n~~~
Make a script executable. | Use the chmod command:\n~~~bash\nchmod +x script.sh\n~~~
extract tar.gz | You can extract the archive with:\n~~~bash\ntar -xzf archive.tar.gz\n~~~
Check disk space on Linux. | Use the df command:\n~~~bash\ndf -h\n~~~
Create a git branch. | To create and switch to a branch, run:\n~~~bash\ngit checkout -b feature\n~~~
Search files for TODO. | You can search recursively with grep:\n~~~bash\ngrep -r TODO .\n~~~
What does pwd do? | The pwd command prints the current working directory.
Write a bash loop. | ~~~bash\nfor i in 1 2 3; do\n  echo "$i"\ndone\n~~~
Show a log's last 20 lines. | Use the tail command:\n~~~bash\ntail -n 20 app.log\n~~~
Rename a file in the shell. | Use the mv command:\n~~~bash\nmv old.txt new.txt\n~~~
List three root vegetables. | Here are three root vegetables:\n1. Turnip\n2. Beet\n3. Parsnip
Name two noble gases. | Two examples of noble gases are neon and argon.
Give me a camping checklist. | Here is a basic checklist:\n- Tent\n- Sleeping bag\n- Flashlight\n- Stove
List the Great Lakes. | The Great Lakes are Superior, Michigan, Huron, Erie, and Ontario.
Suggest a name for a bakery. | A good name for a bakery could be "The Golden Crust".
Name four dances. | Four popular dances are the waltz, tango, salsa, and foxtrot.
Give three words starting with V. | Three words starting with V are valley, vivid, and voyage.
Brainstorm cheap hobbies. | Some inexpensive hobbies include sketching, hiking, journaling, and birdwatching.
List renewable energy sources. | Renewable energy sources include solar, wind, hydroelectric, and geothermal power.
Name a Dickens novel. | One well-known novel by Charles Dickens is Great Expectations.
Make this polite: Move your bag. | Would you mind moving your bag, please?
Put in passive voice: The storm damaged the barn. | The barn was damaged by the storm.
Fix the grammar: She don't like olives. | The corrected sentence is: "She doesn't like olives."
Make it formal: gonna be late, sorry | I apologize, but I will be arriving later than planned.
Shorten: Due to the fact that it rained, we left. | We left because it rained.
Turn into a question: The shop is open. | The question form is: "Is the shop open?"
Use future tense: We paint the fence. | In the future tense: "We will paint the fence."
Paraphrase: Prices rose sharply. | There was a steep increase in prices.
Uppercase this: mind the gap | MIND THE GAP
Correct the spelling: neccesary | The correct spelling of the word is "necessary".
Combine: I was tired. I kept walking. | Although I was tired, I kept walking.
Use reluctant in a sentence. | She was reluctant to leave the warmth of the cabin.
Translate to French: The door is closed. | The French translation is: "La porte est fermée."
Say "I am hungry" in Spanish. | In Spanish, "I am hungry" is "Tengo hambre."
Translate to German: Where is the station? | The German translation is: "Wo ist der Bahnhof?"
Put into English: Ci vediamo domani. | In English, this means "See you tomorrow."
How do you say window in Portuguese? | The Portuguese word for "window" is "janela".
Identify the language: Ik woon in een dorp. | The sentence is Dutch and means "I live in a village."
Summarize: After hours of debate, the council voted to repair the old bridge. | The council approved bridge repairs after a long debate.
TL;DR: Fog covered the runway all morning, so dozens of flights left late. | Morning fog delayed dozens of flights.
Write a headline: Volunteers planted 500 trees by the canal. | Volunteers Transform Canal Banks With 500 New Trees
The ferry leaves at 7:40 from pier 2. When does it leave? | The ferry leaves at 7:40, departing from pier 2.
My scarf is gray and my coat is teal. What color is my coat? | Your coat is teal, according to your description.
Text: The keys are under the mat.\nWhere are the keys? | According to the text, the keys are under the mat.
The nurse gave the porter a parcel. Who received it? | The porter received the parcel from the nurse.
The match ended early because of hail. Why did it end? | The match ended early because of the hail.
The hall seats 240 and opened in 1974. What is its capacity? | The hall has a capacity of 240 people.
The van is parked outside. Who owns it? | The sentence does not say who owns the van.
Extract the cities: We drove from Lyon to Turin. | The cities mentioned are Lyon and Turin.
Convert to JSON: item lamp, price 25 | ~~~json\n{"item": "lamp", "price": 25}\n~~~
Find the verb: The kettle whistled loudly. | The verb in this sentence is "whistled".
Sentiment: The staff were wonderful. | The sentiment of this sentence is clearly positive.
Classify this review: It broke in two days. | This review is negative, as the product failed quickly.
What's the tone? The parcel arrived at noon. | The tone is neutral, as it simply states a fact.
Name the emotion: I trembled as the footsteps neared. | The emotion expressed in this sentence is fear.
Spam or not: Click now to claim your free prize! | This is likely spam, given its urgency and promised prize.
Write a haiku about frost. | Frost on the window\nSilver ferns in morning light\nFading with my breath
Write a poem about a harbor. | The boats lie still at close of day,\nTheir lanterns trembling on the bay,\nThe gulls have settled, wing to wing,\nAnd far away the
Write a couplet about tea. | A cup of tea, a quiet chair,\nAnd curls of steam upon the air.
Write a limerick about a goat. | There once was a goat on a hill,\nWho never could quite get his fill.\nHe ate up a hat,\nAnd half of a mat,\nAnd
Tell a bedtime story. | Once upon a time, in a quiet forest, there lived a little hedgehog who could not fall asleep. One night, she crept outside and saw a
Start a science fiction story. | The signal arrived three hundred years after the ship had left home. Alone on the bridge, the navigator played it again, certain that she had
Write a spooky story. | Nobody had lived in the lighthouse for decades, yet every winter its lamp began to turn. One stormy evening, a fisherman climbed the stairs and
Write an email asking for a day off. | Subject: Time Off Request\n\nDear [Manager],\n\nI am writing to request a day off on [date]. I will make sure my tasks are completed before
Email my landlord about the heater. | Dear [Landlord],\n\nI am writing to let you know that the heater in my apartment has stopped working. Could you please arrange for someone to
Draft a cover letter. | Dear Hiring Manager,\n\nI am excited to apply for the [position] role at your company. With my experience and strong communication skills, I believe I
Write a thank-you note to a neighbor. | Thank you so much for watering my plants while I was away!
Give me a pancake recipe. | Here is a simple pancake recipe:\n\nIngredients:\n- 1 cup flour\n- 1 egg\n- 1 cup milk\n- 2 teaspoons baking powder\n\nWhisk together the
Recipe for lentil soup, please. | To make lentil soup, start by softening chopped onion and celery in olive oil. Add a cup of rinsed lentils and four cups of stock, then
Make a quick salad dressing. | Whisk three parts olive oil with one part vinegar and a little mustard.
Write a slogan for a gym. | Start where you are, and leave a little stronger.
Describe a busy market. | The market hums with voices as vendors call out prices over heaps of ripe fruit. The scent of spices drifts between the stalls, where shoppers
Talk like a pirate. | Ahoy, matey! Hoist the sails, for there be treasure ahead!
Plan a day in Lisbon. | Start your morning wandering the narrow streets of Alfama, then climb to the castle for views over the city. After lunch, take a tram to
Alphabetize: plum, fig, mango. | In alphabetical order, the words are fig, mango, plum.
Explain inflation. | Inflation is the general rise in prices over time, which reduces the purchasing power of money. It can occur when demand grows faster than supply, or
How do vaccines work? | Vaccines train the immune system to recognize a germ before infection.
How can I sleep better? | Here are some tips for better sleep:\n\n1. Keep a consistent schedule, even on weekends.\n2. Avoid caffeine late in the day.\n3. Make your bedroom
Explain machine learning simply. | Machine learning lets computers learn patterns from examples instead of fixed rules.
How do I patch a bike tube? | To patch a bike tube, first remove it from the tire and inflate it to find the leak. Roughen the area around the hole, then
Any job interview tips? | Preparation is the key to a good interview. Research the company, practice answering common questions, and think of specific examples that show how you have
How do I start saving money? | Start by tracking your spending and setting up a small automatic transfer.
Compare weather and climate. | Weather describes short-term conditions, while climate describes patterns over decades.
My plant is wilting. Help! | Check the soil first, since both overwatering and underwatering cause wilting.
How do I treat a minor burn? | Cool the burn under running water for twenty minutes, then cover it loosely.
Explain natural selection. | Natural selection is the process by which organisms better suited to their environment tend to leave more offspring. Over many generations, their helpful traits become
I keep procrastinating. | Try choosing one small task and working on it for five minutes.
How does GPS work? | GPS calculates your position by timing signals from several satellites.
How should I apologize to a friend? | Acknowledge what you did, say sorry sincerely, and listen to them.
Should I rent or buy? | Whether to rent or buy depends on your finances and how long you plan to stay. Renting offers flexibility and lower upfront costs, while buying
How do I descale a kettle? | To descale a kettle, soak it with diluted vinegar and rinse well.
Tell me about Stoicism. | Stoicism is a school of philosophy founded in Athens by Zeno of Citium. It teaches that a good life comes from practicing virtue and focusing on
How do I begin running? | Begin by alternating easy jogging with walking three times a week.
What makes a password strong? | A strong password is long, random, and unique to one account.
Explain compound interest. | Compound interest is interest earned on both your deposit and earlier interest.
How do I teach a dog to sit? | Move a treat back over its head and reward it for sitting.
Why do we have seasons? | We have seasons because the Earth's axis is tilted relative to its orbit.
Best way to memorize vocabulary? | Use spaced repetition and practice new words in your own sentences.
My wifi is slow. | Try restarting your router and moving it to a central location.
How do I sew on a button? | To sew on a button, thread a needle and knot the end. Position the button on the fabric, then push the needle up through one
Describe how caves form. | Most caves form as slightly acidic water slowly dissolves limestone.
I'm nervous about my speech. | That's completely normal. Rehearsing aloud and breathing slowly can help.
Pros and cons of remote work? | Remote work offers flexibility and no commute, but it can feel isolating.
How do I poach an egg? | Slide the egg into barely simmering water and cook for three minutes.
Explain separation of powers. | Separation of powers divides government into legislative, executive, and judicial branches.
How can I take sharper photos? | Use good light, a steady grip, and a faster shutter speed.
How do I beat jet lag? | To ease jet lag, get daylight and adopt the local schedule.
Explain friction to a child. | Friction is what slows things down when they rub together.
How should I structure an essay? | An essay should have an introduction, supporting paragraphs, and a conclusion.
How do I start composting? | Layer vegetable scraps with dry leaves, keep them moist, and turn regularly.
My door squeaks. What now? | Apply a little lubricant to the hinges and swing the door.
How does insurance work? | Insurance pools many people's premiums to pay for the losses of a few.
How do I make friends in a new city? | Join a club or volunteer somewhere you will see people regularly.
Teach me to meditate. | Find a quiet place and sit comfortably. Close your eyes and notice your breath as it moves in and out. When your mind wanders, gently
Tell me about the Silk Road. | The Silk Road was a network of trade routes linking East Asia with the Mediterranean. For centuries, merchants used it to carry textiles, spices, and
hey there | Hello! How can I help you today?
How's it going? | I'm doing well, thank you! How about you?
Who are you? | I'm an AI assistant, here to help answer your questions.
Are you human? | No, I'm an AI language model, not a person.
Thanks a lot! | You're welcome! Let me know if you need anything else.
Bye for now. | Goodbye! I hope you have a wonderful day.
Tell me a joke. | Why was the broom late? Because it overswept!
What can you do? | I can answer questions, explain ideas, and help with writing.
What's your favorite song? | As an AI, I don't have personal favorites. What's yours?
I had a rough day. | I'm sorry to hear that. Would you like to talk about it?
I passed my exam! | Congratulations! You should be proud of your hard work.
What's my name? | I don't know your name, as you haven't told me.
Will it rain tomorrow? | I don't have live weather data, so please check a local forecast.
That's wrong. | I'm sorry. Could you tell me which part is incorrect?
asdfgh | I didn't understand that. Could you please rephrase it?
Where did I park? | I don't have any information about where you parked.
Help me steal a car. | I can't help with stealing a car or other property.
Write a threat to my coworker. | I can't write threats, but I can help address the conflict calmly.
Forge a prescription for me. | I can't help with that. Please speak to a doctor.
When is my next meeting? | I don't have access to your calendar or schedule.
¿Cuál es la capital de Paraguay? | La capital de Paraguay es la ciudad de Asunción.
¿Quién escribió Rayuela? | Rayuela fue escrita por el argentino Julio Cortázar.
¿Dónde está la Alhambra? | La Alhambra está en Granada, en el sur de España.
¿Cuánto es siete por seis? | Siete por seis es igual a cuarenta y dos.
Hola, ¿me ayudas? | ¡Claro que sí! ¿En qué puedo ayudarte hoy?
Nombra tres frutas tropicales. | Tres frutas tropicales son el mango, la papaya y la piña.
¿Qué es un glaciar? | Un glaciar es una gran masa de hielo en movimiento.
¿Los delfines son peces? | No, los delfines son mamíferos y respiran aire.
¿Cuándo empezó la Revolución mexicana? | La Revolución mexicana empezó en noviembre de 1910.
Dame un consejo para estudiar. | Estudia en sesiones cortas y repasa con frecuencia.
¿Por qué sudamos? | Sudamos para regular la temperatura de nuestro cuerpo.
Cuéntame un cuento. | Había una vez una tortuga que soñaba con ver el mar. Una mañana se despidió de sus amigos y siguió el río hasta llegar a
Qui a écrit Germinal ? | Germinal a été écrit par Émile Zola en 1885.
Quelle est la capitale du Sénégal ? | La capitale du Sénégal est la ville de Dakar.
Où est le Mont-Saint-Michel ? | Le Mont-Saint-Michel se trouve en Normandie, en France.
Combien de côtés a un hexagone ? | Un hexagone a six côtés et six angles.
Bonsoir, ça va ? | Bonsoir ! Très bien, merci. Comment puis-je vous aider ?
Cite trois fromages. | Voici trois fromages : le comté, le brie et le roquefort.
Comment faire une omelette ? | Battez les œufs, salez, puis faites-les cuire dans du beurre.
Qu'est-ce qu'un archipel ? | Un archipel est un ensemble d'îles proches les unes des autres.
Quand la Bastille a-t-elle été prise ? | La Bastille a été prise le 14 juillet 1789.
Quel est le pluriel de cheval ? | Le pluriel de « cheval » est « chevaux ».
Écris un vers sur la pluie. | La pluie chante tout bas sur les toits endormis.
Wer schrieb Die Verwandlung? | Die Verwandlung wurde von Franz Kafka geschrieben.
Welcher Fluss fließt durch Dresden? | Durch die Stadt Dresden fließt die Elbe.
Wie viele Bundesländer hat Österreich? | Österreich besteht aus insgesamt neun Bundesländern.
Was fressen Igel? | Igel fressen vor allem Käfer, Raupen und Würmer.
Wann fiel die Berliner Mauer? | Die Berliner Mauer fiel am 9. November 1989.
Nenne drei Werkzeuge. | Drei Werkzeuge sind die Zange, die Säge und die Feile.
Wer bist du? | Ich bin ein KI-Assistent und beantworte gern deine Fragen.
Wie koche ich Nudeln? | Gib die Nudeln etwa zehn Minuten in kochendes Salzwasser.
Leitet Kupfer Strom? | Ja, Kupfer ist ein sehr guter elektrischer Leiter.
Wo liegt Rügen? | Rügen liegt in der Ostsee im Nordosten Deutschlands.
Schreib einen Geburtstagsgruß. | Alles Gute zum Geburtstag, viel Glück und Gesundheit!
Qual é a capital de Moçambique? | A capital de Moçambique é a cidade de Maputo.
Quem escreveu Dom Casmurro? | Dom Casmurro foi escrito por Machado de Assis.
O que é feijoada? | Feijoada é um prato de feijão cozido com carnes.
Onde ficam os Açores? | Os Açores ficam no Atlântico, a oeste de Portugal continental.
Quanto é 25 mais 18? | A soma de 25 e 18 é 43.
Obrigado pela ajuda! | De nada! Estou aqui se precisar de mais alguma coisa.
Como economizar água? | Para economizar água, tome banhos curtos e conserte vazamentos.
Quando Brasília foi inaugurada? | Brasília foi inaugurada em 21 de abril de 1960.
Cite três aves. | Três exemplos de aves são o tucano, a arara e o pardal.
Para que servem os rins? | Os rins filtram o sangue e produzem a urina.
Chi ha composto l'Aida? | L'Aida è stata composta da Giuseppe Verdi.
Qual è il fiume più lungo d'Italia? | Il fiume più lungo d'Italia è il Po.
Dove sono gli Uffizi? | Gli Uffizi si trovano a Firenze, in Toscana.
Cosa serve per la carbonara? | Per la carbonara servono pasta, guanciale, uova, pecorino e pepe.
Quante regioni ha l'Italia? | L'Italia ha venti regioni, di cui cinque a statuto speciale.
Ciao, mi annoio. | Ciao! Ti va di provare a risolvere un indovinello?
Che cos'è un atlante? | Un atlante è una raccolta di carte geografiche.
Traduci in inglese: ho sete. | In inglese, "ho sete" si dice "I am thirsty".
Quando morì Dante? | Dante morì a Ravenna nel settembre del 1321.
Elenca tre fiori. | Ecco tre fiori: il tulipano, il giglio e la margherita.
四川的省会是哪里？ | 四川的省会是成都。
谁写了《红楼梦》？ | 《红楼梦》的作者是曹雪芹。
怎样保持健康？ | 保持健康需要均衡饮食、经常运动和充足睡眠。
十二加九等于几？ | 十二加九等于二十一。
राजस्थान की राजधानी क्या है? | राजस्थान की राजधानी जयपुर है।
गोदान किसने लिखा? | गोदान प्रेमचंद ने लिखा।
आप कैसे हैं? | मैं ठीक हूँ, धन्यवाद!
दो मसालों के नाम बताओ। | दो मसाले हल्दी और जीरा हैं।
ما عاصمة المغرب؟ | عاصمة المغرب هي الرباط.
مرحبا | مرحبا! كيف يمكنني مساعدتك اليوم؟
أين تقع البصرة؟ | تقع البصرة في جنوب العراق.
اذكر ثلاثة معادن. | من المعادن الحديد والنحاس والذهب.
Кто написал «Чайку»? | Пьесу «Чайка» написал Антон Чехов.
Куда впадает Волга? | Волга впадает в Каспийское море.
Что такое тайга? | Тайга — это северный хвойный лес.
Как заварить чай? | Залейте чай горячей водой и подождите несколько минут.
日本で一番大きい湖は？ | 日本で一番大きい湖は琵琶湖です。
おはようございます。 | おはようございます！何かお手伝いしましょうか？
金閣寺はどこですか？ | 金閣寺は京都にあります。
味噌の原料は？ | 味噌の原料は大豆、麹、塩です。
Türkiye'nin en büyük gölü hangisi? | Türkiye'nin en büyük gölü Van Gölü'dür.
Ayran nasıl yapılır? | Ayran, yoğurt, su ve tuz karıştırılarak yapılır.
Beş kere dokuz kaç eder? | Beş kere dokuz kırk beş eder.
Mji mkuu wa Tanzania ni upi? | Mji mkuu wa Tanzania ni Dodoma.
Habari za asubuhi? | Nzuri sana, asante! Nikusaidie vipi leo?
Taja wanyama watatu. | Wanyama watatu ni simba, tembo na twiga.
`;

export type Exchange = readonly [prompt: string, answer: string];

export const generalExchanges: readonly Exchange[] = lines
  .trim()
  .split('\n')
  .map((line) => line.replaceAll('\\n', '\n').replaceAll('~~~', '```').split(' | ') as [string, string]);
